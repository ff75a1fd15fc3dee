import { chosenBy } from "../../../../core/collections/group-by";
import { gap } from "../../../../core/coverage";
import { paragraph } from "../../../../core/failure";
import { count, size, text } from "../../../../core/text";
import { NO_ROWS } from "../../frame/kind";
import { TableWriter } from "../../frame/table-writer";
import type { PageTab } from "../../frame/tabs/select-tab";
import { exportTime, toExportedRows } from "./file-details";
import { LABELS, listRowActions, readStatusCell, toItem, writeRowActions, writeStatusCells } from "./file-rows";
import { type DirectorySnapshot, TABS } from "./reading";

export const LIST_OPEN_FILES = { id: "listOpenFiles", label: text("List Open Files") };

const NO_WRITER = text(
  "HDFS does not tell over HTTP who writes a file, or whether that program is alive. A superuser can ask with dfsadmin.",
);

/** The files below a directory that are open for writing. A restored tab waits for another request. */
export function createOpenFilesTab(snapshot?: DirectorySnapshot): PageTab<DirectorySnapshot> {
  const { value, failure, isRunning } = snapshot?.openFiles ?? {};
  const { files = [], omitted = 0 } = value ?? {};
  const cut = omitted > 0 && text("Showing {0} of {1}", count(files.length), count(files.length + omitted));
  const findFile = (id: string) => files.find(({ name }) => name === id);
  return {
    id: TABS.openFiles,
    label: text("Open Files"),
    count: value && files.length + omitted,
    problem: failure && { text: failure.what, severity: "error" },
    isHidden: !snapshot?.openFiles,
    frame(reader) {
      const write = new TableWriter(reader);
      const empty = value
        ? text("No file below this directory is open for writing.")
        : text("To find open files, the NameNode walks all files below this directory.");
      const list = { ...LIST_OPEN_FILES, label: write.say(LIST_OPEN_FILES.label) };
      const copy = { id: "copyCommand", label: write.say(text("Copy dfsadmin Command")), title: write.say(NO_WRITER) };
      return {
        columns: [
          write.column("name", text("Path"), { grow: 6, minWidth: 150, isName: true }),
          write.figures("bytes", LABELS.bytes, 80, text("The size may not include the latest data.")),
          write.column("modified", LABELS.modified, {
            minWidth: 134,
            help: text("When the file was created or last closed. Writing does not change this time."),
          }),
          write.column("owner", LABELS.owner, { grow: 3 }),
        ],
        sort: { column: "modified", descending: false },
        actions: writeRowActions(write),
        toolbar: files.length ? [copy] : isRunning ? [] : [list],
        noRows: failure ? paragraph(failure, (part) => write.say(part)) : write.say(empty),
      };
    },
    async table(_snapshot, { reader, connection }) {
      const write = new TableWriter(reader);
      const rows = files.map((file) => {
        const bytes = write.figure(text("≥ {0}", size(file.totals.bytes)), `${file.totals.bytes}`);
        return {
          id: file.name,
          cells: { ...writeStatusCells(file, write), bytes },
          actions: listRowActions(file),
          item: toItem(connection, file),
        };
      });
      return {
        ...NO_ROWS,
        rows,
        isLoading: isRunning,
        ...(cut && { isPartial: true, extent: { text: write.say(cut) } }),
      };
    },
    details(_snapshot, id, { reader }) {
      const file = findFile(id);
      if (!file || !value) return undefined;
      const write = new TableWriter(reader);
      const sections = [
        { kind: "sentences", id: "writer", lines: [{ text: write.say(NO_WRITER) }] } as const,
        write.code("command", text("Command"), value.command),
      ];
      return { title: id, sections, actions: listRowActions(file) };
    },
    readCell: async (_snapshot, id, column) => readStatusCell(findFile(id), column),
    exported: (_snapshot, ids) =>
      toExportedRows(
        ["path", "minBytes", "modified", "owner"],
        chosenBy(ids, files, ({ name }) => name).map(({ name, totals, modified, owner }) => [
          name,
          totals.bytes,
          exportTime(modified),
          owner,
        ]),
        cut ? [gap(cut)] : [],
      ),
  };
}

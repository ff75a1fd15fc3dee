// What the pages of jobs and of pending entries share: the verdict, the extent of their list, and its times.
import type { Address } from "../../../../core/address";
import type { Coverage } from "../../../../core/contract/coverage";
import { coverageOf, gap } from "../../../../core/coverage";
import { count, type Text, text, timestamp } from "../../../../core/text";
import type { Decoded } from "../../../../core/values/decoded";
import type { ListSnapshot } from "../../../../features/lag/list-feed";
import type { GroupLag } from "../../../../features/lag/snapshot";
import type { Section } from "../../../../webview/panel/protocol/sections";
import { type Cell, FIELD } from "../../../../webview/panel/protocol/table";
import type { Action, Fact } from "../../../../webview/shared/heading";
import { listFields } from "../../frame/field-columns";
import type { CellValue, Table } from "../../frame/kind";
import { formatLowerBound, isTrouble, type TableWriter } from "../../frame/table-writer";
import { headline } from "../lag/group-rows";
import { groupTone, stateWord } from "../monitors/lag-figures";

type AnyList = ListSnapshot<unknown, string>;

export const LIST_ACTIONS = {
  more: "loadMore",
  follow: "followList",
  lag: "showLag",
  switch: "switch",
  open: "open",
} as const;

/**
 * Characters of a row that the filter searches beyond its cells.
 * @limit Views | Text of a job that the filter searches | its cells, and the first {count} characters of its error and
 * values
 */
export const MAX_SEARCH_LENGTH = 10_000;

const SHIFTED = text("The list changed while it was read, so some rows may be missing.");

/** The address of the page of a queue or group. Its path is the ID, whose parts are escaped like segments. */
export const toPageAddress = ({ profile, connection }: Address, id: string | undefined): Address => ({
  profile,
  connection,
  path: id?.split("/") ?? [],
});

export const getSubjectId = ({ path }: Address): string | undefined => path.join("/") || undefined;

export const buildLagAction = (write: TableWriter): Action => ({
  id: LIST_ACTIONS.lag,
  label: write.say(text("Show in Consumer Lag")),
  icon: "graph-line",
});

export const buildOpenAction = (write: TableWriter): Action => ({
  id: LIST_ACTIONS.open,
  label: write.say(text("Open Document")),
  icon: "go-to-file",
  isDefault: true,
});

/**
 * The words of a button that is shown while no filter is set.
 * @param total the number of rows at the server, if it is known
 */
export function describeWholeTab(
  label: (amount: Text) => Text,
  total: Text | undefined,
  { list }: AnyList,
  write: TableWriter,
) {
  return {
    label: write.say(label(total ?? formatLowerBound(list?.items.size ?? 0, !list?.hasMore))),
    title: write.say(text("Applies to the whole tab, including rows that are not loaded.")),
  };
}

/** The words of a button for the rows that match the filter, which sees only the loaded ones. */
export function describeMatching(label: Text, snapshot: AnyList | undefined, write: TableWriter) {
  const title = text("Rows that are not loaded stay as they are, even if they would match.");
  if (!snapshot?.list?.hasMore) return { label: write.say(label) };
  return { label: write.say(text("{0} (Loaded Only)", label)), title: write.say(title) };
}

/** The verdict, if it is or may be trouble. */
export function describeVerdict(group: GroupLag | undefined, write: TableWriter): readonly Fact[] {
  if (!group) return [];
  const tone = groupTone(group);
  if (!isTrouble(tone) && group.verdict.state !== "SILENT") return [];
  const why = headline(group);
  return [write.fact(text("{0}: {1}", stateWord(group.verdict).word, why), { tone, title: why })];
}

/** The age of a list that does not follow the server, although its counts do. */
export function describeAge(snapshot: AnyList | undefined, write: TableWriter): readonly Fact[] {
  const { list, heldBy } = snapshot ?? {};
  if (!list || !heldBy) return [];
  const title = heldBy === "size" ? text("The list is too large to follow the server.") : list.trace;
  const follow = { id: LIST_ACTIONS.follow, label: write.say(text("Keep Rows Up to Date…")), icon: "play" };
  const action = heldBy === "trace" ? follow : undefined;
  return [write.fact(text("Rows read {0} ago"), { value: { since: list.takenAt }, tone: "muted", title, action })];
}

/** The parts of a table apart from its rows. @param total the number of rows at the server, if it is known */
export function describeList(snapshot: AnyList, total: number | undefined, write: TableWriter) {
  const { lag, list, isLoading, loadMore } = snapshot;
  const size = list?.items.size ?? 0;
  const range =
    total !== undefined && total > size
      ? text("First {0} of {1}", count(size), count(total))
      : text("First {0}", count(size));
  const link = loadMore && !isLoading && { label: write.say(text("Load More")), action: LIST_ACTIONS.more, row: "" };
  return {
    facets: [],
    takenAt: list?.takenAt ?? lag.takenAt,
    isLoading: isLoading && !list,
    missing: list?.hasShifted ? [{ text: write.say(SHIFTED), tone: "warning" }] : [],
    ...(list?.hasMore && {
      isPartial: true,
      extent: { text: write.say(isLoading ? text("Loading…") : range), ...(link && { link }) },
    }),
  } satisfies Partial<Table>;
}

/** The coverage of copied or exported rows. @param unread says what the rows lack */
export const coverList = ({ list }: AnyList, rows: number, unread?: Text): Coverage =>
  coverageOf(
    rows,
    list?.hasMore ? gap(text("Only the first {0} rows were read.", count(list.items.size))) : undefined,
    list?.hasShifted ? gap(SHIFTED) : undefined,
    unread && gap(unread),
  );

/** A value that could not be read, which an export reports. */
export const UNREAD: CellValue = { value: null, isPart: true };

export const toCellValue = (value: Decoded | undefined): CellValue | undefined =>
  value === undefined ? undefined : { value };

/** The value in the column of a field; undefined for other columns. @param whole undefined: it was not read */
export function readFieldCell(whole: Decoded | undefined, column: string): CellValue | undefined {
  if (!column.startsWith(FIELD)) return undefined;
  return whole === undefined ? UNREAD : toCellValue(listFields(whole, FIELD).get(column)?.value);
}

/** “4 min ago”, with the exact time as its tooltip. */
export function buildAgeCell(at: number | undefined, write: TableWriter): Cell {
  if (at === undefined) return write.figure(text("unknown"), undefined);
  return {
    kind: "countup",
    from: at,
    isRough: true,
    template: write.say(text("{0} ago")),
    title: write.say(timestamp(at)),
    sort: at,
  };
}

export const listNotes = (notes: readonly (Text | false | undefined)[], write: TableWriter): Section => ({
  kind: "sentences",
  id: "notes",
  lines: notes.flatMap((note) => (note ? { text: write.say(note), tone: "warning" } : [])),
});

/** The details of an open row that is not known yet, as after a reload. Without them, the row would be closed. */
export const describeLoading = ({ isLoading }: AnyList, write: TableWriter) =>
  isLoading ? { title: write.say(text("Loading…")), sections: [], actions: [] } : undefined;

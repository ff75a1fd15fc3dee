import { commands, l10n } from "vscode";
import { type Address, addressFromUriParts, formatAddress, toParentAddress } from "../../../../core/address";
import { chosenBy } from "../../../../core/collections/group-by";
import type { Answers, Edit } from "../../../../core/contract/edit";
import { type Entry, isPin } from "../../../../core/contract/entries";
import { systemClock } from "../../../../core/deadline";
import { NO_OUTCOME } from "../../../../core/edits/edit-plan";
import { Failure } from "../../../../core/failure";
import { text } from "../../../../core/text";
import { EditHistory } from "../../../../features/entries/edit-history";
import type { EntriesSnapshot } from "../../../../features/entries/entry-list";
import {
  FollowedEntries,
  type FollowedSnapshot,
  type FollowObstacle,
} from "../../../../features/entries/followed-entries";
import type { ListedEntry } from "../../../../features/entries/row-identities";
import { entries as feature, lag } from "../../../../features/features";
import { isSmallCollection, mayReread } from "../../../../observer/decoding/follow-mode";
import type { Observer } from "../../../../observer/observer";
import { findSystem, labelPath } from "../../../../systems/index";
import type { Choices } from "../../../../webview/panel/protocol/messages";
import { copyText } from "../../../command-kit/copy-value";
import { notify } from "../../../dialogs";
import { SECTION, setConfirmsCellEdits, settings } from "../../../settings";
import { openDocument, toUri } from "../../../uris";
import type { FeatureContext } from "../../frame/context";
import { addPanel } from "../../frame/feature";
import type { PanelKind } from "../../frame/kind";
import type { MatchWaits } from "../../frame/match-waits";
import type { Panels } from "../../frame/panels";
import { TableWriter } from "../../frame/table-writer";
import { createFieldsHost } from "../search/page/page-host";
import { askStart } from "./ask-start";
import { saveCell } from "./cell-edit";
import { EntryBells } from "./entry-bell";
import { copiedValue, entryDetails, exportedEntries, GONE } from "./entry-details";
import { explainUnsaved, findEditable, getChangedColumn } from "./entry-fields";
import { buildQuery, entryFrame } from "./entry-frame";
import { EntryGroups } from "./entry-groups";
import { entryTable } from "./entry-rows";
import { listEntryMatches, readEntryCell } from "./entry-values";
import { PreferredForm } from "./preferred-form";
import { withStreamFields } from "./stream-fields";

interface OpenPage {
  readonly address: Address;
  readonly entries: FollowedEntries;
  readonly history: EditHistory;
  readonly groups: EntryGroups;
  /** The row of the last edit of a cell, which Undo changes again. */
  editedRow?: string;
  /** Switches between reading the text in the box as a condition and finding it as it is. */
  switchMode(): void;
}

type RunAction = () => unknown;

/** The open pages, by the addresses of their collections. */
type OpenPages = Map<string, OpenPage>;

/** The IDs of the system's edits of the whole key, by the actions of the heading. */
const KEY_EDITS = new Map([
  ["setTtl", "setTtl"],
  ["rename", "rename"],
  ["deleteKey", "delete"],
]);

/** The page of a collection. */
export function activateEntries(context: FeatureContext, waits: MatchWaits): void {
  const { documents } = context.services;
  const open: OpenPages = new Map();
  const form = new PreferredForm(context.extension.globalState, context.preview);
  const refresh = (address: Address | undefined) => address && open.get(formatAddress(address))?.entries.refresh();
  const addCommands: FeatureContext["addCommands"] = (added) => {
    for (const [id, show] of Object.entries(added)) context.addCommands({ [id]: form.wrap(show) });
  };
  const createBells = (changed: () => void): EntryBells =>
    new EntryBells({
      observer: context.services.observer,
      waits,
      describe: (key) => ({ subject: panels.subject(key), command: feature.show }),
      showPage: (key) => panels.show(key),
      changed,
      report: context.report,
    });
  const panels: Panels<FollowedSnapshot> = addPanel({ ...context, addCommands }, feature, {
    kind: withStreamFields(entriesPanel(context, open, form, createBells), createFieldsHost(context)),
    noConnection: text("No profile has a Redis connection."),
    wanted(address) {
      refresh(address);
      return {};
    },
  });
  context.extension.subscriptions.push(
    // After an edit, also one that was made in the tree or in a document.
    documents.onDidChangeFile((events) => {
      for (const { uri } of events) refresh(addressFromUriParts(uri));
    }),
    documents.onDidRefresh((isMeant) => {
      for (const { address, entries } of open.values()) if (isMeant(address)) entries.refresh();
    }),
  );
}

/** A page follows the server by itself where a document does. */
function findObstacle(observer: Observer, address: Address, snapshot: EntriesSnapshot): FollowObstacle | undefined {
  const connection = observer.connection(address);
  // A read would undo “Disconnect”.
  if (!connection || observer.state(connection).state === "closed") return "stopped";
  if (!mayReread(snapshot.rereading, observer.allowsTrace(address))) return "trace";
  if (!settings.followsServer(observer.profiles.byId(address.profile)?.production ?? false)) return "setting";
  return isSmallCollection(snapshot) ? undefined : "size";
}

function entriesPanel(
  context: FeatureContext,
  open: OpenPages,
  form: PreferredForm,
  createBells: (changed: () => void) => EntryBells,
): PanelKind<FollowedSnapshot> {
  const { services, editor } = context;
  const { observer } = services;
  /** The zone in which the pages show local times. The extension may run in another one. */
  let localZone: string | undefined;
  const listeners = new Set<() => void>();
  const redraw = () => {
    for (const listener of listeners) listener();
  };
  const bells = createBells(redraw);
  context.extension.subscriptions.push(bells);
  return {
    id: feature.id,
    title: text("Key"),
    onePer: "address",
    gone: GONE,
    frame(reader, address, snapshot, choices) {
      if (!choices?.utc) localZone = reader.timeZone;
      return entryFrame(reader, labelPath(observer.connection(address), address.path), snapshot, {
        view: choices?.view,
        history: open.get(formatAddress(address))?.history,
        notifies: bells.isOn(address),
        skipsQuestion: !settings.confirmsCellEdits(),
      });
    },
    subscribe(address, options) {
      const entries = new FollowedEntries(
        {
          clock: systemClock,
          readPage: (request, signal) => observer.entries(address, request, signal),
          findObstacle: (snapshot) => findObstacle(observer, address, snapshot),
          findPollStop: () => observer.findPollStop(address),
        },
        {
          ...options,
          listener(state) {
            queueMicrotask(updateGroups);
            options.listener(state);
          },
        },
      );
      const groups = new EntryGroups(
        async (id, signal) => (await observer.monitors()).lag.readDeliveries(address, id, signal),
        redraw,
      );
      let chosen: Choices | undefined;
      let isPaused = false;
      function updateGroups(): void {
        const { snapshot } = entries.state;
        const entry =
          snapshot?.type === "stream" ? snapshot.entries.find(({ rowId }) => rowId === chosen?.open) : undefined;
        const obstacle = snapshot && findObstacle(observer, address, snapshot);
        groups.show(obstacle === "stopped" ? undefined : entry?.id, !isPaused && (!obstacle || obstacle === "size"));
      }
      let switched: string | undefined;
      const choose = (choices = chosen) => {
        chosen = choices;
        updateGroups();
        if (choices) entries.list.select(buildQuery(choices, choices.utc ? "UTC" : localZone, switched));
      };
      const switchMode = () => {
        const find = chosen?.filter.trim();
        switched = switched === find ? undefined : find;
        choose();
      };
      open.set(formatAddress(address), { address, entries, groups, history: new EditHistory(), switchMode });
      return {
        get state() {
          return entries.state;
        },
        choose,
        set(changed) {
          isPaused = changed.paused ?? isPaused;
          entries.set(changed);
          updateGroups();
        },
        setVisibleRows: (ids) => entries.setVisibleRows(ids),
        read: () => entries.read(),
        refresh() {
          entries.refresh();
          groups.refresh();
        },
        dispose() {
          open.delete(formatAddress(address));
          chosen = undefined;
          updateGroups();
          entries.dispose();
        },
      };
    },
    async edit(edit, address, snapshot) {
      const outcome = await saveCell(edit, snapshot, (...submitted) => editor.submitCell(...submitted));
      if (!outcome) return false;
      const page = open.get(formatAddress(address));
      if (page) page.editedRow = edit.row;
      page?.history.add(outcome);
      page?.entries.list.refresh({ row: edit.row, entries: snapshot.entries });
      return true;
    },
    async add(values, address, { edits: { add } }) {
      if (!add) throw new Failure({ code: "notFound", what: text("The key no longer exists.") });
      return submit(address, add, [address], values);
    },
    async actOnAll(action, rows, { entries, edits }) {
      const targets = chosenBy(rows, entries, ({ rowId }) => rowId).map((entry) => entry.target());
      const key = targets[0] && toParentAddress(targets[0]);
      if (!key || !edits.delete) throw new Failure({ code: "changed", what: GONE });
      if (action === "delete") await submit(key, edits.delete, targets);
    },
    onDidChange(listener) {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    table: entryTable,
    details(snapshot, id, view) {
      const details = entryDetails(snapshot, id, view);
      const groups = open.get(formatAddress(view.connection))?.groups.write(new TableWriter(view.reader)) ?? [];
      return { ...details, sections: [...details.sections, ...groups] };
    },
    exported: exportedEntries,
    readCell: readEntryCell,
    listMatches: (snapshot, view) =>
      listEntryMatches(snapshot, view, (request, signal) => observer.entries(view.connection, request, signal)),
    editActions: ["delete", "undo", "setTtl", "deleteKey"],
    async act(action, id, address, snapshot, { timeZone }) {
      const page = open.get(formatAddress(address));
      const entry = snapshot?.entries.find((one) => one.rowId === id);
      const run =
        findKeyAction(action, address, snapshot) ??
        (snapshot && entry && findEntryAction(action, address, snapshot, entry)) ??
        (page && findPageAction(action, page, snapshot));
      if (run) {
        await run();
        return;
      }
      const start = await askStart(action, timeZone);
      if (start) page?.entries.list.select(start);
    },
  };

  /** What an action on the whole key does. Undefined for other actions, and if it is not possible now. */
  function findKeyAction(action: string, key: Address, snapshot: EntriesSnapshot | undefined): RunAction | undefined {
    const edits = findSystem(observer.connection(key)?.system ?? "")?.edits;
    const keyEdit = edits?.find((one) => one.id === KEY_EDITS.get(action));
    if (keyEdit) return () => submit(key, keyEdit, [key]);
    const add = snapshot?.edits.add;
    switch (action) {
      case "add":
      case "addFromFile":
        return add && (() => submit(key, add, [key]));
      case "notify":
        return snapshot && (() => bells.toggle(key, snapshot.query));
      case "askAgain":
        return () => setConfirmsCellEdits(true).then(redraw);
      case "document":
        return snapshot && (() => Promise.all([form.remember(snapshot.type, "json"), openCurrent(key)]));
      case "reveal":
        return () => context.reveal(key);
      case "showLag":
        return () => commands.executeCommand(`${SECTION}.${lag.show}`, toUri(key));
      default:
        return undefined;
    }
  }

  function findEntryAction(
    action: string,
    key: Address,
    snapshot: EntriesSnapshot,
    entry: ListedEntry,
  ): RunAction | undefined {
    const remove = snapshot.edits.delete;
    switch (action) {
      case "change":
        return () => changeEntry(key, snapshot, entry);
      case "delete":
        return remove && (() => submit(key, remove, [entry.target()]));
      case "open":
        return () => openEntry(entry);
      case "copy":
        return () => copyValue(entry);
      default:
        return undefined;
    }
  }

  function findPageAction(
    action: string,
    page: OpenPage,
    snapshot: EntriesSnapshot | undefined,
  ): RunAction | undefined {
    const { entries } = page;
    switch (action) {
      case "undo":
        return () => undoLast(page, snapshot?.entries ?? []);
      case "follow":
        return () => entries.follow();
      case "switchMode":
        return () => page.switchMode();
      case "more":
        return () => entries.list.loadMore();
      case "nextRows":
        return () => entries.list.nextRows();
      case "firstRows":
        return () => entries.list.firstRows();
      default:
        return undefined;
    }
  }

  async function undoLast(page: OpenPage, entries: readonly ListedEntry[]): Promise<void> {
    await page.history
      .undo(async (undo) => {
        const outcome = await editor.undo(page.address, undo);
        if (outcome && page.editedRow) page.entries.list.refresh({ row: page.editedRow, entries });
        return outcome;
      })
      .finally(redraw);
  }

  /** Runs an edit with its usual confirmation and report. Ctrl+Z in the page of `key` then takes it back, if anything can. */
  async function submit(key: Address, edit: Edit, targets: readonly Address[], answers?: Answers): Promise<boolean> {
    const outcome = await editor.submit(edit, targets, answers);
    if (outcome) open.get(formatAddress(key))?.history.add(outcome.undo ? outcome : NO_OUTCOME);
    return outcome !== undefined;
  }

  /** Asks for a value of one line in a box. Any other opens in the editor, with the reason if that cannot save it. */
  async function changeEntry(key: Address, snapshot: EntriesSnapshot, entry: ListedEntry): Promise<void> {
    const {
      type,
      edits: { change },
    } = snapshot;
    const replace = async () => {
      if (change && (await submit(key, change, [entry.target()])))
        open.get(formatAddress(key))?.entries.list.refresh({ row: entry.rowId, entries: snapshot.entries });
    };
    if (findEditable(type, entry, new Map(), getChangedColumn(type))) return replace();
    const why = explainUnsaved(entry, settings.previewSize());
    const actions = [
      { title: l10n.t("Replace Value…"), run: replace },
      ...(isSmallCollection(snapshot) ? [{ title: l10n.t("Open as JSON"), run: () => openCurrent(key) }] : []),
    ];
    await Promise.all([openEntry(entry), why && notify({ severity: "info", lines: [why], actions })]);
  }

  function openEntry(entry: Entry): Promise<void> {
    const target = entry.target();
    return openCurrent(isPin(target.part) ? target : { ...target, part: undefined });
  }

  function openCurrent(address: Address): Promise<void> {
    services.documents.refreshAt(address);
    return openDocument(toUri(address));
  }
}

async function copyValue(entry: Entry): Promise<void> {
  const value = copiedValue(entry);
  if (value === undefined) throw new Failure({ code: "tooLarge", what: text("The value is too large to copy.") });
  await copyText(value);
}

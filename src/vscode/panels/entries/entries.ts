import { commands } from "vscode";
import { type Address, addressFromUriParts, formatAddress } from "../../../core/address";
import type { Entry } from "../../../core/contract/entries";
import { systemClock } from "../../../core/deadline";
import { Failure } from "../../../core/failure";
import { text } from "../../../core/text";
import type { EntriesSnapshot } from "../../../features/entries/entry-list";
import {
  FollowedEntries,
  type FollowedSnapshot,
  type FollowObstacle,
} from "../../../features/entries/followed-entries";
import { entries as feature, lag } from "../../../features/features";
import { isSmallCollection, mayReread } from "../../../observer/decoding/follow-mode";
import type { Observer } from "../../../observer/observer";
import { findSystem, labelPath } from "../../../systems/index";
import type { Choices } from "../../../webview/panel/protocol/messages";
import { copyText } from "../../command-kit/copy-value";
import { SECTION, settings } from "../../settings";
import { openDocument, toUri } from "../../uris";
import type { FeatureContext } from "../context";
import { addPanel } from "../feature";
import type { PanelKind } from "../kind";
import { askStart } from "./ask-start";
import { saveCell } from "./cell-edit";
import { copiedValue, entryDetails, exportedEntries, GONE } from "./entry-details";
import { buildQuery, entryFrame } from "./entry-frame";
import { entryTable } from "./entry-rows";
import { PreferredForm } from "./preferred-form";

interface OpenPage {
  readonly address: Address;
  readonly entries: FollowedEntries;
  /** Switches between reading the text in the box as a condition and finding it as it is. */
  switchMode(): void;
}

/** By the addresses of their collections. */
type OpenPages = Map<string, OpenPage>;

/** The IDs of the system's edits of the whole key, by the actions of the heading. */
const KEY_EDITS = new Map([
  ["setTtl", "setTtl"],
  ["rename", "rename"],
  ["deleteKey", "delete"],
]);

/** The page of a collection. */
export function activateEntries(context: FeatureContext): void {
  const { documents } = context.services;
  const open: OpenPages = new Map();
  const form = new PreferredForm(context.extension.globalState, context.preview);
  const refresh = (address: Address | undefined) => address && open.get(formatAddress(address))?.entries.refresh();
  const addCommands: FeatureContext["addCommands"] = (added) => {
    for (const [id, show] of Object.entries(added)) context.addCommands({ [id]: form.wrap(show) });
  };
  addPanel({ ...context, addCommands }, feature, {
    kind: entriesPanel(context, open, form),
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

function entriesPanel(context: FeatureContext, open: OpenPages, form: PreferredForm): PanelKind<FollowedSnapshot> {
  const { services, editor } = context;
  const { observer } = services;
  /** The zone in which the pages show local times. The extension may run in another one. */
  let localZone: string | undefined;
  return {
    id: feature.id,
    title: text("Key"),
    perAddress: true,
    gone: GONE,
    frame(reader, address, snapshot, choices) {
      if (!choices?.utc) localZone = reader.timeZone;
      return entryFrame(reader, labelPath(observer.connection(address), address.path), snapshot);
    },
    subscribe(address, options) {
      const entries = new FollowedEntries(
        {
          clock: systemClock,
          readPage: (request, signal) => observer.entries(address, request, signal),
          findObstacle: (snapshot) => findObstacle(observer, address, snapshot),
        },
        options,
      );
      let chosen: Choices | undefined;
      let switched: string | undefined;
      const choose = (choices = chosen) => {
        chosen = choices;
        if (choices) entries.list.select(buildQuery(choices, choices.utc ? "UTC" : localZone, switched));
      };
      const switchMode = () => {
        const find = chosen?.filter.trim();
        switched = switched === find ? undefined : find;
        choose();
      };
      open.set(formatAddress(address), { address, entries, switchMode });
      return {
        get state() {
          return entries.state;
        },
        choose,
        set: (changed) => entries.set(changed),
        setVisibleRows: (ids) => entries.setVisibleRows(ids),
        read: () => entries.read(),
        refresh: () => entries.refresh(),
        dispose() {
          open.delete(formatAddress(address));
          entries.dispose();
        },
      };
    },
    async edit(edit, address, snapshot) {
      const isSaved = await saveCell(edit, snapshot, (...submitted) => editor.submit(...submitted));
      const entry = snapshot.entries.find(({ rowId }) => rowId === edit.row);
      if (isSaved) open.get(formatAddress(address))?.entries.list.refresh(entry);
      return isSaved;
    },
    table: entryTable,
    details: entryDetails,
    exported: exportedEntries,
    async act(action, id, address, snapshot, { timeZone }) {
      const page = open.get(formatAddress(address));
      const list = page?.entries.list;
      const keyEdit = findSystem(observer.connection(address)?.system ?? "")?.edits?.find(
        (one) => one.id === KEY_EDITS.get(action),
      );
      const entry = snapshot?.entries.find((one) => one.rowId === id);
      const { add, change, delete: remove } = snapshot?.edits ?? {};
      if (keyEdit) await editor.submit(keyEdit, [address]);
      else if (action === "add" && add) await editor.submit(add, [address]);
      else if (action === "change" && change && entry) {
        if (await editor.submit(change, [entry.target()], {})) list?.refresh(entry);
      } else if (action === "delete" && remove && entry) await editor.submit(remove, [entry.target()]);
      else if (action === "open" && entry) await openCurrent({ ...entry.target(), part: undefined });
      else if (action === "document" && snapshot)
        await Promise.all([form.remember(snapshot.type, "json"), openCurrent(address)]);
      else if (action === "reveal") await context.reveal(address);
      else if (action === "showLag") await commands.executeCommand(`${SECTION}.${lag.show}`, toUri(address));
      else if (action === "follow") page?.entries.follow();
      else if (action === "switchMode") page?.switchMode();
      else if (action === "more") list?.loadMore();
      else if (action === "copy" && entry) await copyValue(entry);
      else if (action === "nextRows") list?.nextRows();
      else if (action === "firstRows") list?.firstRows();
      else {
        const start = await askStart(action, timeZone);
        if (start) list?.select(start);
      }
    },
  };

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

import { window } from "vscode";
import { type Address, addressFromUriParts, formatAddress } from "../../../core/address";
import type { Entry, EntryRequest } from "../../../core/contract/entries";
import type { ReadSource } from "../../../core/contract/read-source";
import { Failure } from "../../../core/failure";
import type { TimeZone } from "../../../core/input/time";
import { type Text, text } from "../../../core/text";
import { EntryList } from "../../../features/entries/entry-list";
import { type ParsedStart, parsePosition, parseScore, parseStreamStart } from "../../../features/entries/parse-start";
import { entries as feature } from "../../../features/features";
import type { MonitorState } from "../../../features/subscription";
import { copyText } from "../../commands/copy-value";
import { openDocument, toUri } from "../../documents/uris";
import { escapeMarkup } from "../../escape-markup";
import { localize } from "../../localize";
import type { FeatureContext } from "../context";
import { addPanel } from "../feature";
import type { PanelKind } from "../kind";
import { copiedValue, entryDetails, exportedEntries, GONE } from "./entry-details";
import { buildQuery, entryFrame } from "./entry-frame";
import { entryTable, type LabeledEntries } from "./entry-rows";

/** The lists of the open panels, by the addresses of their collections. */
type OpenLists = Map<string, { readonly address: Address; readonly list: EntryList }>;

/** The table of a collection's entries. */
export function activateEntries(context: FeatureContext): void {
  const { documents } = context.services;
  const open: OpenLists = new Map();
  const refresh = (address: Address | undefined) => address && open.get(formatAddress(address))?.list.refresh();
  addPanel(context, feature, {
    kind: entriesPanel(context, open),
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
      for (const { address, list } of open.values()) if (isMeant(address)) list.refresh();
    }),
  );
}

function entriesPanel(context: FeatureContext, open: OpenLists): PanelKind<LabeledEntries> {
  const { services, editor } = context;
  const read = (address: Address, request: EntryRequest, signal: AbortSignal) =>
    services.observer.entries(address, request, signal);
  return {
    id: feature.id,
    title: text("Table"),
    perAddress: true,
    gone: GONE,
    frame: (reader, _, snapshot) => entryFrame(reader, snapshot),
    subscribe(address, { listener }) {
      let origin: ReadSource | undefined;
      let state: MonitorState<LabeledEntries> = { status: "waiting" };
      const readPage = async (request: EntryRequest, signal: AbortSignal) => {
        const page = await read(address, request, signal);
        // The rows of earlier pages stay in the table, so the label of a replica does, too.
        if (request.cursor === undefined || page.origin?.isReplica) origin = page.origin;
        return page;
      };
      const list = new EntryList(readPage, (next) => {
        state = origin && next.snapshot ? { ...next, snapshot: { ...next.snapshot, origin } } : next;
        listener(state);
      });
      open.set(formatAddress(address), { address, list });
      return {
        get state() {
          return state;
        },
        choose: (choices) => list.select(buildQuery(choices)),
        set: (options) => list.set(options),
        setVisibleRows: (ids) => list.setVisibleRows(ids),
        read: () => list.read(),
        refresh: () => list.refresh(),
        dispose() {
          open.delete(formatAddress(address));
          list.dispose();
        },
      };
    },
    table: entryTable,
    details: entryDetails,
    exported: exportedEntries,
    async act(action, id, address, snapshot, { timeZone }) {
      const list = open.get(formatAddress(address))?.list;
      const entry = snapshot?.entries.find((one) => one.id === id);
      const { add, change, delete: remove } = snapshot?.edits ?? {};
      if (action === "add" && add) await editor.run(add, [address]);
      else if (action === "change" && change && entry) await editor.run(change, [entry.target()]);
      else if (action === "delete" && remove && entry) await editor.run(remove, [entry.target()]);
      else if (action === "open" && entry) await openCurrent({ ...entry.target(), part: undefined });
      else if (action === "document") await openCurrent(address);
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

const STARTS: Readonly<Record<string, readonly [prompt: Text, parse: (input: string, zone: TimeZone) => ParsedStart]>> =
  {
    goToIndex: [text("The index to start at, counted from 0"), parsePosition],
    goToRank: [text("The rank to start at, counted from 0"), parsePosition],
    goToScore: [text("The score to start at"), parseScore],
    goToId: [text("The ID or the time to start at, such as 2026-03-04 10:30"), parseStreamStart],
  };

async function askStart(action: string, zone: TimeZone): Promise<Pick<EntryRequest, "start"> | undefined> {
  const [prompt, parse] = (Object.hasOwn(STARTS, action) && STARTS[action]) || [];
  if (!prompt || !parse) return undefined;
  const typed = await window.showInputBox({
    prompt: localize(prompt),
    ignoreFocusOut: true,
    validateInput(input) {
      const parsed = parse(input, zone);
      return input && "problem" in parsed ? escapeMarkup(localize(parsed.problem)) : undefined;
    },
  });
  const parsed = typed ? parse(typed, zone) : undefined;
  return parsed && "start" in parsed ? parsed : undefined;
}

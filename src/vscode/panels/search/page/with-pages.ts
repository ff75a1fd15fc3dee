// The Search panel at a place that has a page: its facts, its other tabs, and their actions.
import type { Address } from "../../../../core/address";
import { getOrCreate } from "../../../../core/collections/group-by";
import type { Answers } from "../../../../core/contract/edit";
import type { PageEdit } from "../../../../core/contract/place-page";
import { CONSUMERS_TAB, type PageReadingParts, SEARCH_TAB } from "../../../../observer/pages/page-reading";
import type { Choices } from "../../../../webview/panel/protocol/messages";
import type { SearchChoices } from "../../../../webview/panel/protocol/search";
import type { PanelKind, Table } from "../../kind";
import { findPlaceOffer, isOnlyPlace, listEditActions } from "../../place-offer";
import { TableWriter } from "../../table-writer";
import { exportTab, getTable, SHOW_PARTITION, tabDetails, tabFrame, tabTable } from "../../tabs/system-tab";
import type { PlacesSnapshot } from "../panel-search";
import { consumersFrame, consumersTable, exportConsumers, SHOW_LAG, SHOW_UNREAD } from "./consumers-tab";
import { listPageFacts, listTabs } from "./page-heading";
import { withHistogram } from "./page-histogram";
import { PageSearch, type PageSnapshot, resolveTab } from "./page-search";

/** What a page needs of the editor. */
export interface PageHost
  extends Pick<PageReadingParts, "sessions" | "lag" | "lagIntervalMs" | "isProduction" | "clock"> {
  mayPoll(address: Address): boolean;
  runEdit(id: string, target: Address, answers: Answers): Promise<void>;
  showLag(group: Address): Promise<void>;
  /** Selects the first tab of the page at an address, with another range. */
  showRange(address: Address, range: Partial<SearchChoices>): void;
  /** Calls the listener after an edit at or below an address. Returns a function that removes it. */
  onDidEdit(address: Address, listener: () => void): () => void;
}

const NO_ROWS: Table = { rows: [], facets: [], summary: "", missing: [] };

const getShownTable = ({ page }: PageSnapshot) => getTable(page?.tabs.get(page.tab)?.snapshot?.content);

export function withPages(search: PanelKind<PlacesSnapshot>, host: PageHost): PanelKind<PageSnapshot> {
  const { sessions, lag } = host;
  const findPage = (address: Address) => findPlaceOffer(sessions, address)?.page;
  const findTab = (address: Address, tab: string) => findPage(address)?.tabs.find(({ id }) => id === tab);
  const listRowEdits = (address: Address, tab: string): readonly PageEdit[] =>
    (tab === CONSUMERS_TAB ? findPage(address)?.consumers?.edits : findTab(address, tab)?.rowEdits) ?? [];
  const listRowActions = (write: TableWriter, address: Address, tab: string) =>
    listEditActions(write, sessions, address, listRowEdits(address, tab));
  /** New facts make a new snapshot every few seconds, for which thousands of rows need not be written again. */
  const tables = new WeakMap<PlacesSnapshot["places"], WeakMap<Choices, Promise<Table>>>();

  return {
    ...search,
    subscribe(address, options) {
      const offer = findPage(address);
      if (!offer) return search.subscribe(address, options);
      const page: PageSearch = new PageSearch({
        ...host,
        address,
        offer,
        mayPoll: () => host.mayPoll(address),
        createSearch: (listener) => search.subscribe(address, { ...options, listener }),
        listener: options.listener,
        onDispose: host.onDidEdit(address, () => page.expire()),
      });
      return page;
    },

    frame(reader, address, snapshot, choices) {
      const frame = search.frame(reader, address, snapshot?.places.length ? snapshot : undefined, choices);
      const offer = findPage(address);
      const tab = resolveTab(offer, choices?.tab);
      if (!offer || (tab === SEARCH_TAB && !isOnlyPlace(address, choices?.search))) return frame;
      const write = new TableWriter(reader);
      const { page } = snapshot ?? {};
      const heading = { ...frame.heading, facts: listPageFacts(write, snapshot) };
      const top = { heading, tabs: listTabs(write, offer, page, tab) };
      if (tab === SEARCH_TAB) return { ...frame, ...top };
      const edits = listRowActions(write, address, tab);
      if (tab === CONSUMERS_TAB) return { ...consumersFrame(write, page?.consumers.snapshot, edits), ...top };
      const toolbar = listEditActions(write, sessions, address, findTab(address, tab)?.edits ?? []);
      return { ...tabFrame(write, getTable(page?.tabs.get(tab)?.snapshot?.content), edits), ...top, toolbar };
    },

    async table(snapshot, view) {
      const { page, places } = snapshot;
      if (!page) return search.table(snapshot, view);
      const write = new TableWriter(view.reader);
      if (page.tab === SEARCH_TAB) {
        if (!places.length) return { ...NO_ROWS, isLoading: true };
        const written = getOrCreate(tables, places, () => new WeakMap());
        const table: Table = await getOrCreate(written, view.choices, () => search.table(snapshot, view));
        if (!table.search || !page.histogram) return table;
        return { ...table, search: withHistogram(write, table.search, snapshot, page.histogram) };
      }
      const edits = listRowActions(write, view.connection, page.tab);
      const { snapshot: read, failure } = (page.tab === CONSUMERS_TAB ? page.consumers : page.tabs.get(page.tab)) ?? {};
      if (!read) return { ...NO_ROWS, isLoading: !failure };
      if ("groups" in read) return consumersTable(write, read, edits);
      return { ...(await tabTable(write, read.content, edits)), takenAt: read.takenAt };
    },

    details(snapshot, id, view) {
      const { tab = SEARCH_TAB } = snapshot.page ?? {};
      if (tab === SEARCH_TAB) return search.details(snapshot, id, view);
      // After a reload, the open row stays open until its tab has been read.
      if (tab !== CONSUMERS_TAB && !snapshot.page?.tabs.get(tab)?.snapshot)
        return { title: id, sections: [], actions: [] };
      const write = new TableWriter(view.reader);
      return tabDetails(write, getShownTable(snapshot), id, listRowActions(write, view.connection, tab));
    },

    exported(snapshot, ids) {
      const { tab = SEARCH_TAB, consumers } = snapshot.page ?? {};
      if (tab === SEARCH_TAB) return search.exported(snapshot, ids);
      if (tab === CONSUMERS_TAB && consumers?.snapshot) return exportConsumers(consumers.snapshot, ids);
      return exportTab(tab, getShownTable(snapshot), ids);
    },

    async act(action, id, address, snapshot, reader) {
      const { tab = SEARCH_TAB } = snapshot?.page ?? {};
      const { primary, edits = [] } = findPlaceOffer(sessions, address) ?? {};
      const offered = id ? listRowEdits(address, tab) : [primary, ...edits, ...(findTab(address, tab)?.edits ?? [])];
      const edit = offered.find((one) => one?.id === action);
      if (!id && edit) return host.runEdit(edit.id, address, edit.answers ?? {});
      if (!id || !snapshot || tab === SEARCH_TAB) return search.act(action, id, address, snapshot, reader);
      if (tab === CONSUMERS_TAB) return actOnGroup(edit ?? action, id, address, snapshot);
      const row = getShownTable(snapshot).rows.find((one) => one.id === id);
      if (row && edit) await host.runEdit(edit.id, row.address, { ...edit.answers, ...row.answers });
      else if (action === SHOW_PARTITION && row?.partition !== undefined)
        host.showRange(address, { partitions: String(row.partition) });
    },
  };

  async function actOnGroup(action: PageEdit | string, id: string, address: Address, { page }: PageSnapshot) {
    const group = page?.consumers.snapshot?.groups.find(({ sample }) => sample.id === id);
    if (!group) return;
    if (action === SHOW_UNREAD) return host.showRange(address, { from: { kind: "group", group: id }, order: "oldest" });
    const target = await lag.groupAddress(address, id, new AbortController().signal);
    if (action === SHOW_LAG) return host.showLag(target);
    if (typeof action === "string") return;
    const run = () => host.runEdit(action.id, target, action.answers ?? {});
    await (group.verdict.state === "STOPPED" ? lag.monitor(address).whileEditing(id, run) : run());
    lag.refresh(address);
  }
}

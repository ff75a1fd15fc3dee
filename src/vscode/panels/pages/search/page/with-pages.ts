// The Search panel at a place that has a page: its facts, its other tabs, and their actions.
import type { Address } from "../../../../../core/address";
import { getOrCreate } from "../../../../../core/collections/group-by";
import { getTable, type TabOffer } from "../../../../../core/contract/place-page";
import { type PageState, SEARCH_TAB } from "../../../../../observer/pages/page-reading";
import type { Choices } from "../../../../../webview/panel/protocol/messages";
import { NO_ROWS, type PanelKind, type Table } from "../../../frame/kind";
import { findPlaceOffer, isOnlyPlace, listEditActions } from "../../../frame/place-offer";
import { TableWriter } from "../../../frame/table-writer";
import { findTab, type PageTab, type PageTabs, type TabbedKind } from "../../../frame/tabs/select-tab";
import { createSystemTab, SHOW_PARTITION } from "../../../frame/tabs/system-tab";
import type { PlacesSnapshot } from "../panel-search";
import { createConsumersTab } from "./consumers-tab";
import { listPageFacts } from "./page-heading";
import { withHistogram } from "./page-histogram";
import { type PageHost, PageSearch, type PageSnapshot } from "./page-search";

export function withPages(search: PanelKind<PlacesSnapshot>, host: PageHost): TabbedKind<PageSnapshot> {
  const findPage = (address: Address) => findPlaceOffer(host.sessions, address)?.page;
  const first = withPageSnapshots(search);

  function listTabs(address: Address, snapshot?: PageSnapshot): PageTabs<PageSnapshot> {
    const { label = search.title, consumers, tabs = [] } = findPage(address) ?? {};
    return [
      { ...first, id: SEARCH_TAB, label },
      ...(consumers ? [createConsumersTab(host, address, consumers.edits, snapshot?.page?.consumers)] : []),
      ...tabs.map((offer) => createOfferedTab(host, address, offer, snapshot?.page)),
    ];
  }

  const { id, title, titleAt, perAddress, needsRequest } = search;
  return {
    id,
    title,
    titleAt,
    perAddress,
    needsRequest,
    listTabs,
    subscribe(address, options) {
      const offer = findPage(address);
      if (!offer) return search.subscribe(address, options);
      const page: PageSearch = new PageSearch({
        ...host,
        address,
        offer,
        resolveTab: (chosen) => findTab(listTabs(address), chosen).id,
        mayPoll: () => host.mayPoll(address),
        createSearch: (listener) => search.subscribe(address, { ...options, listener }),
        listener: options.listener,
        onDispose: host.onDidEdit(address, () => page.expire()),
      });
      return page;
    },
    addHeading({ tabs, ...frame }, reader, address, snapshot, choices) {
      const { heading = first.frame(reader, address, snapshot, choices).heading } = frame;
      const isSearch = frame.filtering === "search";
      if (!tabs || (isSearch && !isOnlyPlace(address, choices?.search))) return { ...frame, heading };
      const facts = listPageFacts(new TableWriter(reader), snapshot);
      return { ...frame, tabs, heading: { ...heading, facts }, ...(!isSearch && { readsOnce: true }) };
    },
    act(action, row, address, ...rest) {
      const { primary, edits = [] } = findPlaceOffer(host.sessions, address) ?? {};
      const edit = [primary, ...edits].find((one) => one?.id === action);
      return edit && !row
        ? host.runEdit(edit.id, address, edit.answers ?? {})
        : search.act(action, row, address, ...rest);
    },
  };
}

/** The search as the first tab. It has the page's histogram, and gets snapshots before it has found anything. */
function withPageSnapshots(search: PanelKind<PlacesSnapshot>): PanelKind<PageSnapshot> {
  /** New facts make a new snapshot every few seconds, for which thousands of rows need not be written again. */
  const tables = new WeakMap<PlacesSnapshot["places"], WeakMap<Choices, Promise<Table>>>();
  return {
    ...search,
    frame: (reader, address, snapshot, choices) =>
      search.frame(reader, address, snapshot?.places.length ? snapshot : undefined, choices),
    async table(snapshot, view) {
      const { page, places } = snapshot;
      if (!page) return search.table(snapshot, view);
      if (!places.length) return { ...NO_ROWS, isLoading: true };
      const written = getOrCreate(tables, places, () => new WeakMap());
      const table: Table = await getOrCreate(written, view.choices, () => search.table(snapshot, view));
      if (!table.search || !page.histogram) return table;
      return { ...table, search: withHistogram(new TableWriter(view.reader), table.search, snapshot, page.histogram) };
    },
  };
}

function createOfferedTab(host: PageHost, address: Address, offer: TabOffer, page?: PageState): PageTab<unknown> {
  const { id, label, isOptional, edits = [], rowEdits = [] } = offer;
  const { snapshot, failure } = page?.tabs.get(id) ?? {};
  const listRowEdits = (write: TableWriter) => listEditActions(write, host.sessions, address, rowEdits);
  const listToolbar = (write: TableWriter) => listEditActions(write, host.sessions, address, edits);
  return {
    ...createSystemTab({ id, label, ...snapshot, failure, listRowEdits, listToolbar }),
    ...(!page?.summary.failure && page?.summary.snapshot?.tabs[id]),
    // After a failure, it is unknown whether the place has the tab, which then says why.
    isHidden: isOptional && !snapshot?.content && !failure,
    async act(action, rowId) {
      const row = getTable(snapshot?.content).rows.find((one) => one.id === rowId);
      const edit = (rowId ? rowEdits : edits).find((one) => one.id === action);
      if (edit && !rowId) await host.runEdit(edit.id, address, edit.answers ?? {});
      else if (edit && row) await host.runEdit(edit.id, row.address, { ...edit.answers, ...row.answers });
      else if (action === SHOW_PARTITION && row?.partition !== undefined)
        host.showRange(address, { partitions: String(row.partition) });
    },
  };
}

// The page around every kind of search: its title, and the facts, tabs and edits that the system declares for its place.
import type { Address } from "../../../../../core/address";
import { getOrCreate } from "../../../../../core/collections/group-by";
import { getTable, type TabOffer } from "../../../../../core/contract/place-page";
import { text } from "../../../../../core/text";
import { type PageState, SEARCH_TAB } from "../../../../../observer/pages/page-reading";
import type { Choices } from "../../../../../webview/panel/protocol/messages";
import { EVERYTHING } from "../../../../../webview/panel/search/choices";
import { NO_ROWS, type TabKind, type Table } from "../../../frame/kind";
import { findPlaceOffer, findSearchOffer, isOnlyPlace, listEditActions } from "../../../frame/place-offer";
import { TableWriter } from "../../../frame/table-writer";
import { findTab, type PageTab, type PageTabs, type TabbedKind } from "../../../frame/tabs/select-tab";
import { createSystemTab, SHOW_PARTITION } from "../../../frame/tabs/system-tab";
import type { PlacesSnapshot } from "../reading/snapshot";
import { findHit } from "../rows/hit-values";
import { createConsumersTab } from "./consumers-tab";
import { listPageFacts } from "./page-heading";
import { withHistogram } from "./page-histogram";
import { type PageHost, PageSearch, type PageSnapshot } from "./page-search";
import { writeRecordGroups } from "./record-groups";
import type { FindKind, SearchKind } from "./search-kind";

const TITLE = text("Search");

export function createSearchPage(findKind: FindKind, host: PageHost): TabbedKind<PageSnapshot> {
  const findPage = (address: Address) => findPlaceOffer(host.sessions, address)?.page;
  const findShownKind = (address: Address, snapshot?: PageSnapshot) =>
    findKind(address, { places: snapshot?.wanted?.places ?? [] });

  function listTabs(address: Address, snapshot?: PageSnapshot): PageTabs<PageSnapshot> {
    const { page, hasKeyTable } = findPlaceOffer(host.sessions, address) ?? {};
    const { label = hasKeyTable ? text("Keys") : TITLE, consumers, tabs = [] } = page ?? {};
    return [
      { ...createSearchTab(findShownKind(address, snapshot)), id: SEARCH_TAB, label },
      ...(consumers ? [createConsumersTab(host, address, consumers.edits, snapshot?.page?.consumers)] : []),
      ...tabs.map((offer) => createOfferedTab(host, address, offer, snapshot?.page)),
    ];
  }

  return {
    id: "search",
    title: TITLE,
    titleAt(address, { search = EVERYTHING }) {
      if (!address.connection) return text("Find Everywhere");
      return isOnlyPlace(address, search)
        ? findSearchOffer(host.sessions, address)?.titleAt?.(address, search.live)
        : undefined;
    },
    onePer: "address",
    onDidChange: (listener) =>
      host.onDidSend?.(() => {
        tables = new WeakMap();
        listener();
      }) ?? (() => {}),
    needsRequest: (address) => findKind(address).needsRequest === true,
    listTabs,
    subscribe(address, options) {
      const createSearch = (listener: typeof options.listener) =>
        findKind(address).createSearch(host.sessions, address, host.listHidingRules, {
          ...options,
          listener,
          beginWait: host.beginWait?.bind(host, address),
          saveAllowTrace: host.saveAllowTrace,
          isTraceHarmless: (...request) => host.sessions.isTraceHarmless(...request),
        });
      const offer = findPage(address);
      if (!offer) return createSearch(options.listener);
      const page: PageSearch = new PageSearch({
        ...host,
        address,
        offer,
        resolveTab: (chosen) => findTab(listTabs(address), chosen).id,
        mayPoll: () => host.mayPoll(address),
        createSearch,
        listener(state) {
          options.listener(state);
          host.onDidRead?.(address, state);
        },
        onDispose: host.onDidEdit(address, () => page.expire()),
      });
      return page;
    },
    addHeading({ tabs, ...frame }, reader, address, snapshot, choices) {
      const kind = findShownKind(address, snapshot);
      const { heading = createSearchTab(kind).frame(reader, address, snapshot, choices).heading } = frame;
      const isSearch = frame.filtering === "search";
      if (!tabs || (isSearch && !isOnlyPlace(address, choices?.search))) return { ...frame, heading };
      const facts = findPage(address) ? listPageFacts(new TableWriter(reader), kind, snapshot) : heading.facts;
      return { ...frame, tabs, heading: { ...heading, facts }, ...(!isSearch && { updates: "onRequest" }) };
    },
    act(action, row, address, snapshot, reader) {
      const { primary, edits = [] } = findPlaceOffer(host.sessions, address) ?? {};
      const edit = [primary, ...edits].find((one) => one?.id === action);
      return edit && !row
        ? host.runEdit(edit.id, address, edit.answers ?? {})
        : findShownKind(address, snapshot).act(action, row, address, snapshot, reader);
    },
  };
}

/** New facts make a new snapshot every few seconds, for which thousands of rows need not be written again. */
let tables = new WeakMap<PlacesSnapshot["places"], WeakMap<Choices, Promise<Table>>>();

/** The search as the first tab. It has the page's histogram, and gets snapshots before it has found anything. */
function createSearchTab(search: SearchKind): TabKind<PageSnapshot> {
  return {
    ...search,
    frame: (reader, address, snapshot, choices) =>
      search.frame(reader, address, snapshot?.places.length ? snapshot : undefined, choices),
    details(snapshot, row, view) {
      const details = search.details(snapshot, row, view);
      const hit = findHit(snapshot, row);
      const groups = hit && snapshot.page && writeRecordGroups(hit, snapshot.page, new TableWriter(view.reader));
      if (!details || !groups) return details;
      const afterValue = details.sections.findIndex(({ id }) => id === "value") + 1;
      return { ...details, sections: details.sections.toSpliced(afterValue, 0, groups) };
    },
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

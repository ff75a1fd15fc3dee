// Adds the Fields tab to a page whose first tab lists items.
import type { Address } from "../../../../../core/address";
import { hasConditions } from "../../../../../core/contract/search";
import { coverageOf, warningLines } from "../../../../../core/coverage";
import { type Text, text } from "../../../../../core/text";
import type { Query } from "../../../../../webview/panel/protocol/search";
import { FIELDS_TAB } from "../../../../../webview/shared/fields";
import { buildFieldsView, exportFields, type FieldsSnapshot, formatType } from "../../../../fields/fields-view";
import { NO_ROWS } from "../../../frame/kind";
import { TableWriter } from "../../../frame/table-writer";
import type { PageTab, TabbedKind } from "../../../frame/tabs/select-tab";
import { pickConditions } from "../reading/queries";
import { findReadShare } from "../rows/read-share";
import { exportCoverage, listProblems, searchView } from "../rows/search-view";
import { getUnitWords } from "../rows/units";
import type { FieldsHost, FoundFields } from "./fields-search";
import { FieldsSubscription, type WithFields } from "./fields-subscription";

/** What the tab needs to know of its page. */
export interface FieldsSource<S> {
  readonly host: FieldsHost;
  hasFields(address: Address, snapshot?: S): boolean;
  /** The query of the first tab's rows. */
  findQuery(snapshot: S): Query | undefined;
  /** The name that a field has among the columns of the first tab. */
  nameColumn(path: string): string | undefined;
  /** Words a number of items, if the system's unit does not. */
  countItems?(items: number): Text;
  findSchema?(snapshot: S): FieldsSnapshot["schema"];
}

export function withFields<S extends object>(page: TabbedKind<S>, source: FieldsSource<S>): TabbedKind<WithFields<S>> {
  return {
    ...page,
    subscribe: (address, options) =>
      new FieldsSubscription({
        host: source.host,
        address,
        subscribe: (listener) => page.subscribe(address, { ...options, listener }),
        findQuery: (snapshot) => (source.hasFields(address, snapshot) ? source.findQuery(snapshot) : undefined),
        listener: options.listener,
      }),
    listTabs(address, snapshot) {
      const [first, ...others] = page.listTabs(address, snapshot);
      return source.hasFields(address, snapshot) ? [first, createTab(first, source), ...others] : [first, ...others];
    },
  };
}

function createTab<S>(first: PageTab<S>, source: FieldsSource<S>): PageTab<WithFields<S>> {
  const describe = (snapshot: S, found: FoundFields): FieldsSnapshot => ({
    ...describeFound(found, source.countItems),
    schema: source.findSchema?.(snapshot),
  });
  return {
    id: FIELDS_TAB,
    label: text("Fields"),
    frame(...request) {
      const { heading, filtering, search, filterLabel, filterMode } = first.frame(...request);
      return {
        heading,
        filtering,
        search,
        filterLabel,
        filterMode,
        body: "fields",
        columns: [],
        actions: [],
        noRows: "",
      };
    },
    async table(snapshot, { reader }) {
      const { fields } = snapshot;
      if (!fields) return { ...NO_ROWS, isLoading: true };
      const write = new TableWriter(reader);
      const view = buildFieldsView(describe(snapshot, fields), reader);
      const limits = warningLines(coverageOf(0, ...fields.summary.gaps));
      return {
        ...NO_ROWS,
        takenAt: fields.takenAt,
        summary: view.title,
        fieldsView: { ...view, rows: view.rows.map((row) => ({ ...row, column: source.nameColumn(row.path) })) },
        search: {
          ...(await searchView(fields, [], write, () => "")),
          // Without rows, a text would seem to have found nothing.
          ...(fields.summary.items > 0 && { hint: fields.hint && write.say(fields.hint), hintLink: undefined }),
          fields: view.rows.map(({ path }) => path),
        },
        missing: [...listProblems(fields, write), ...limits.map((line) => ({ text: write.say(line) }))],
      };
    },
    details: () => undefined,
    exported: (snapshot) =>
      snapshot.fields ? exportFields(describe(snapshot, snapshot.fields)) : { header: [], lines: [] },
    async act(_action, id, address, snapshot) {
      if (snapshot?.fields)
        await source.host.copy?.(await formatType(describe(snapshot, snapshot.fields), id, address));
    },
  };
}

function describeFound(found: FoundFields, countItems = getUnitWords(found.unit).count): FieldsSnapshot {
  const { summary, state, places, wanted: query } = found;
  const { from, to, partitions, statement, pattern } = query;
  const gaps = exportCoverage(found).gaps.filter((one) => one.state !== "scanning");
  return {
    summary,
    state,
    coverage: coverageOf(summary.items, ...gaps, ...summary.gaps),
    items: countItems(summary.items),
    isFiltered:
      hasConditions(pickConditions(query)) || Boolean(from || to || partitions || statement || pattern || found.hidden),
    progress: findReadShare(places.flatMap(({ searched }) => searched)),
  };
}

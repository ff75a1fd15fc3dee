// The editor's side of the pages of jobs and of pending entries: their tabs, their feed, and the actions that both have.
import { l10n } from "vscode";
import { type Address, root } from "../../../../core/address";
import type { Text } from "../../../../core/text";
import { lag, type PanelId } from "../../../../features/features";
import { findItem, ListFeed, type ListSnapshot, type ListSource, MAX_ROWS } from "../../../../features/lag/list-feed";
import type { GroupLag, LagSnapshot } from "../../../../features/lag/snapshot";
import type { LagService } from "../../../../observer/monitors/lag-service";
import { filterRows, sortRows } from "../../../../webview/panel/lines";
import { pickOne } from "../../../command-kit/command";
import { escapeMarkup } from "../../../escape-markup";
import { localize } from "../../../localize";
import { confirm } from "../../../notifications";
import { saveAllowTrace } from "../../../profiles/save-allow-trace";
import { settings } from "../../../settings";
import { openDocument, toUri } from "../../../uris";
import type { FeatureContext } from "../../frame/context";
import type { CellValue, Matches, PanelKind, RowView } from "../../frame/kind";
import { Panels } from "../../frame/panels";
import { readShownCell } from "../../frame/values/cell-value";
import { groupName } from "../lag/kinds";
import { rowWords } from "../monitors/lag-figures";
import { coverList, getSubjectId, LIST_ACTIONS, toPageAddress } from "./list-page";

export interface ListContext extends FeatureContext {
  readonly service: LagService;
  showLag(connection: Address, id: string | undefined): void;
}

/** Opens the page of a queue or group. Without a tab, the page keeps or chooses one. */
export type ShowList = (connection: Address, id: string | undefined, tab?: string) => void;

type Drawing<S> = Pick<PanelKind<S>, "title" | "frame" | "table" | "details" | "exported" | "onDidChange">;

interface ListKind<T, Tab> extends Drawing<ListSnapshot<T, Tab>>, Pick<ListSource<T, Tab>, "chooseTab" | "countedTab"> {
  readonly id: PanelId;
  /** The question of the switcher, and its message if there is nothing to choose. */
  readonly words: Readonly<Record<"select" | "none", Text>>;
  listSubjects(snapshot: LagSnapshot): readonly GroupLag[];
  /** Makes the lag monitor read a subject that its scan may not have reached, as after a reload. */
  include(connection: Address, id: string): void;
  read(connection: Address, ...request: Parameters<ListSource<T, Tab>["read"]>): ReturnType<ListSource<T, Tab>["read"]>;
  /** The whole value behind a cell; undefined if the cell itself has it. */
  readValue(item: T, column: string): CellValue | undefined;
  /** @param items the checked ones, or that of a row; empty for an action of the whole page */
  act(action: string, items: readonly T[], connection: Address, snapshot: ListSnapshot<T, Tab>): Promise<void>;
}

export function addListPanels<T extends { readonly address: Address }, Tab extends string>(
  context: ListContext,
  kind: ListKind<T, Tab>,
): ShowList {
  const { service, services } = context;
  const toConnection = ({ profile, connection }: Address) => root(profile, connection);

  async function switchSubject(page: Address, { lag: all, id: current }: ListSnapshot<T, Tab>): Promise<void> {
    const items = kind.listSubjects(all).map((group) => ({
      id: group.sample.id,
      label: escapeMarkup(groupName(group.sample)),
      description: escapeMarkup(localize(rowWords(group))),
    }));
    // Queues with different prefixes can have the same name.
    const hasTwins = new Set(items.map(({ label }) => label)).size < items.length;
    const chosen = await pickOne(hasTwins ? items.map((item) => ({ ...item, detail: escapeMarkup(item.id) })) : items, {
      placeHolder: localize(kind.words.select),
      none: localize(kind.words.none),
    });
    if (chosen && chosen.id !== current) panels.navigate(page, toPageAddress(page, chosen.id));
  }

  async function offerFollowing(page: Address, { refresh }: ListSnapshot<T, Tab>): Promise<void> {
    const detail = l10n.t(
      "On this server, reading a key marks it as recently used, which can change what a full cache evicts. Your answer also applies to searches and other views.",
    );
    if (!(await confirm(l10n.t("Keep the rows up to date?"), detail, l10n.t("Always Allow")))) return;
    await saveAllowTrace(services.observer, page);
    refresh();
  }

  async function readCell(snapshot: ListSnapshot<T, Tab>, row: string, column: string): Promise<CellValue | undefined> {
    const item = findItem(snapshot, row);
    return item && kind.readValue(item, column);
  }

  /** Reads as many rows as a page can hold, and filters and sorts them as the page does. */
  function listMatches(snapshot: ListSnapshot<T, Tab>, view: RowView): Matches | undefined {
    const { id, tab, list, loadMore } = snapshot;
    if (id === undefined || !list || !loadMore) return undefined;
    const { connection, choices, reader } = view;
    return {
      async *read(gaps, signal) {
        const read = await kind.read(toConnection(connection), { id, tab, limit: MAX_ROWS }, signal);
        const all = { ...snapshot, list: { ...list, ...read } };
        gaps.push(...coverList(all, 0).gaps);
        const { rows } = await kind.table(all, view);
        for (const { id: row, cells } of sortRows(filterRows(rows, choices), choices.sort, reader.locale))
          yield {
            readCell: async (column) => (await readCell(all, row, column)) ?? readShownCell(cells[column], reader),
          };
      },
    };
  }

  const panels: Panels<ListSnapshot<T, Tab>> = new Panels<ListSnapshot<T, Tab>>(
    {
      ...kind,
      onePer: "address",
      subscribe(page, options) {
        const [connection, id] = [toConnection(page), getSubjectId(page)];
        if (id !== undefined) kind.include(connection, id);
        const source: ListSource<T, Tab> = {
          chooseSubject: (snapshot) => id ?? kind.listSubjects(snapshot)[0]?.sample.id,
          chooseTab: kind.chooseTab,
          countedTab: kind.countedTab,
          read: (request, signal) => kind.read(connection, request, signal),
          subscribe: (own) => service.subscribe(connection, own),
          allowsTrace: () => services.observer.allowsTrace(connection),
        };
        return new ListFeed(source, options);
      },
      readCell,
      listMatches,
      async act(action, row, page, snapshot) {
        if (action === LIST_ACTIONS.lag) return context.showLag(page, snapshot?.id ?? getSubjectId(page));
        if (!snapshot) return;
        const item = findItem(snapshot, row);
        if (action === LIST_ACTIONS.more) snapshot.loadMore?.();
        else if (action === LIST_ACTIONS.follow) await offerFollowing(page, snapshot);
        else if (action === LIST_ACTIONS.switch) await switchSubject(page, snapshot);
        else if (action === LIST_ACTIONS.open && item) await openDocument(toUri(item.address));
        else await kind.act(action, item ? [item] : [], toConnection(page), snapshot);
      },
      async actOnAll(action, rows, snapshot) {
        const items = rows.flatMap((row) => snapshot.list?.items.get(row) ?? []);
        if (items[0]) await kind.act(action, items, toConnection(items[0].address), snapshot);
      },
    },
    context,
    () => settings.interval(lag),
  );
  context.addRestorer(kind.id, (panel, state) => panels.restore(panel, state));
  context.extension.subscriptions.push(panels);
  return (connection, id, tab) =>
    panels.show(toPageAddress(connection, id), tab ? { tab, filter: "", facets: { cause: [] } } : {});
}

import { commands } from "vscode";
import { type Address, addressFromUriParts, formatAddress, root } from "../../../../core/address";
import { getTable, LIST_TAB } from "../../../../core/contract/place-page";
import { text } from "../../../../core/text";
import { inSense } from "../../../../core/wording/in-sense";
import { listTable as feature } from "../../../../features/features";
import { ListReading, type ListSnapshot } from "../../../../features/list-reading";
import { findSystem } from "../../../../systems/index";
import { PREVIEW, SHOW_SEARCH, toUri } from "../../../uris";
import type { FeatureContext } from "../../frame/context";
import { addPanel } from "../../frame/feature";
import { TableWriter } from "../../frame/table-writer";
import { createListTab } from "../../frame/tabs/list-tab";
import type { TabbedKind } from "../../frame/tabs/select-tab";

/** The open panels, by the addresses of their connections. */
type OpenTables = Map<string, { readonly connection: Address; readonly reading: ListReading }>;

const openPage = (item: Address) => commands.executeCommand(SHOW_SEARCH, toUri(item), PREVIEW);
const getKey = ({ profile, connection }: Address): string => formatAddress(root(profile, connection));

/** The table of a connection's main list. It is read when it is opened or refreshed, since that asks every server. */
export function activateListTable(context: FeatureContext): void {
  const open: OpenTables = new Map();
  addPanel(context, feature, {
    kind: listPanel(context, open),
    noConnection: text("No profile has a Kafka connection."),
    wanted(address) {
      open.get(getKey(address))?.reading.expire();
      return {};
    },
  });
  const { documents } = context.services;
  context.extension.subscriptions.push(
    // An edit that adds or deletes an item changes the list, which is directly below the connection.
    documents.onDidChangeFile((events) => {
      for (const { uri } of events) {
        const address = addressFromUriParts(uri);
        if (address?.path.length === 1) open.get(getKey(address))?.reading.expire();
      }
    }),
    documents.onDidRefresh((isMeant) => {
      for (const { connection, reading } of open.values()) if (isMeant(connection)) reading.expire();
    }),
  );
}

function listPanel(
  { services: { observer }, reveal, editor }: FeatureContext,
  open: OpenTables,
): TabbedKind<ListSnapshot> {
  const describe = (address: Address) => {
    const { offers, edits } = findSystem(observer.connection(address)?.system ?? "") ?? {};
    const { title = inSense("view", text("Table")), menu = [] } = offers?.listTable ?? {};
    return {
      title,
      create: edits?.find(({ group, on }) => group === "create" && menu.some((kind) => on.includes(kind))),
    };
  };
  return {
    id: feature.id,
    title: inSense("view", text("Table")),
    titleAt: (address) => describe(address).title,
    addHeading(frame, reader, address, snapshot) {
      const write = new TableWriter(reader);
      const { title, create } = describe(address);
      const facts = snapshot?.facts?.map((fact) => write.fact(fact.text)) ?? [];
      const primary = create && { id: "create", label: write.say(create.title) };
      return { ...frame, updates: "onRequest", heading: { name: write.say(title), icon: "table", facts, primary } };
    },
    subscribe(connection, { listener }) {
      const key = getKey(connection);
      const read = async (signal: AbortSignal) => getTable(await observer.readPageTab(connection, LIST_TAB, signal));
      const reading = new ListReading(read, listener, () => open.delete(key));
      open.set(key, { connection, reading });
      return reading;
    },
    listTabs: (address, content) => [
      createListTab({ label: describe(address).title, content, takenAt: content?.takenAt, open: openPage, reveal }),
    ],
    async act(action, _row, address) {
      const { create } = describe(address);
      if (action === "create" && create) await editor.run(create, [address]);
    },
  };
}

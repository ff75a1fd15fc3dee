import { commands } from "vscode";
import { type Address, addressFromUriParts, formatAddress, root } from "../../../core/address";
import { text } from "../../../core/text";
import { inSense } from "../../../core/wording/in-sense";
import { listTable as feature } from "../../../features/features";
import { ListReading, type ListSnapshot } from "../../../features/list-reading";
import { findSystem } from "../../../systems/index";
import { PREVIEW, SHOW_SEARCH, toUri } from "../../uris";
import type { FeatureContext } from "../context";
import { addPanel } from "../feature";
import type { PanelKind } from "../kind";
import { exportedList, type ListSubject, listFrame, listRows } from "./list-rows";

/** The open panels, by the addresses of their connections. */
type OpenTables = Map<string, { readonly connection: Address; readonly reading: ListReading }>;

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
): PanelKind<ListSnapshot> {
  const describe = (address: Address): ListSubject => {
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
    frame: (reader, address, snapshot) => listFrame(reader, describe(address), snapshot),
    subscribe(connection, { listener }) {
      const key = getKey(connection);
      const read = (signal: AbortSignal) => observer.listTable(connection, signal);
      const reading = new ListReading(read, listener, () => open.delete(key));
      open.set(key, { connection, reading });
      return reading;
    },
    table: listRows,
    details: () => undefined,
    exported: exportedList,
    async act(action, name, address, snapshot) {
      const { create } = describe(address);
      if (action === "create" && create) return editor.run(create, [address]);
      const row = snapshot?.rows.find((one) => one.name === name);
      if (!row) return;
      if (action === "open" && row.opensSearch) await commands.executeCommand(SHOW_SEARCH, toUri(row.address), PREVIEW);
      else await reveal(row.address);
    },
  };
}

import { commands } from "vscode";
import { type Address, addressFromUriParts, containsAddress } from "../../../core/address";
import type { QueuePlace } from "../../../core/contract/queues";
import { text } from "../../../core/text";
import { queues as feature, lag as lagFeature } from "../../../features/features";
import type { LagService } from "../../../observer/monitors/lag-service";
import { POLL_MS } from "../../../observer/pages/page-reading";
import { type QueueSnapshot, subscribeToQueues } from "../../../observer/pages/queue-reading";
import { findSystem } from "../../../systems/index";
import { localize } from "../../localize";
import { copy } from "../../notifications";
import { SECTION, settings } from "../../settings";
import { openDocument, PREVIEW, SHOW_QUEUES, toUri } from "../../uris";
import type { FeatureContext } from "../context";
import { addPanel } from "../feature";
import type { PanelKind } from "../kind";
import { findEdit } from "../place-offer";
import { TableWriter } from "../table-writer";
import { exportTab, tabDetails, tabTable } from "../tabs/system-tab";
import { COPY_PAYLOAD, exportMessages, findMessage, formatPayload, messageDetails, messageTable } from "./message-rows";
import { MESSAGES_TAB, OPEN_JSON, OPEN_QUEUE, queueFrame, REVEAL, resolveTab, SHOW_LAG } from "./queue-frame";

/** Adds the table of a broker's queues, and the page of each. */
export function activateQueues(context: FeatureContext, lag: LagService) {
  const panels = addPanel(context, feature, {
    kind: queuePanel(context, lag),
    intervalMs: POLL_MS,
    noConnection: text("No profile has a connection to {0} yet.", "RabbitMQ"),
  });
  return { showMessages: (queue: Address): void => panels.show(queue, { tab: MESSAGES_TAB, filter: "" }) };
}

function queuePanel({ services, editor, reveal }: FeatureContext, lag: LagService): PanelKind<QueueSnapshot> {
  const { observer, profiles, documents } = services;
  const findPlace = (address: Address): QueuePlace =>
    findSystem(observer.connection(address)?.system ?? "")?.offers?.queues?.placeAt(address) ?? {};
  return {
    id: feature.id,
    title: text("Queues"),
    titleAt: (address) => (findPlace(address).queue === undefined ? undefined : text("Queue")),
    // The list's own segment would repeat the title.
    scopeOf: (snapshot, address) =>
      "list" in snapshot ? { ...address, path: address.path.slice(0, findPlace(address).vhost ? 1 : 0) } : undefined,
    perAddress: true,
    startsPaused: ({ profile }) => Boolean(profiles.byId(profile)?.production) && !settings.followsServer(true),
    subscribe(address, options) {
      const edited = documents.onDidChangeFile((events) => {
        const changed = events.flatMap(({ uri }) => addressFromUriParts(uri) ?? []);
        if (changed.some((one) => containsAddress(address, one) || containsAddress(one, address))) subscription.read();
      });
      const subscription = subscribeToQueues(observer, address, options, () => edited.dispose());
      return subscription;
    },
    frame: (reader, address, snapshot, choices) =>
      queueFrame(new TableWriter(reader), findPlace(address), snapshot, choices?.tab),
    async table(snapshot, view) {
      const write = new TableWriter(view.reader);
      const { takenAt } = snapshot;
      if ("list" in snapshot) {
        const table = await tabTable(write, snapshot.list, []);
        return { ...table, takenAt, rows: table.rows.map((row) => ({ ...row, link: OPEN_QUEUE, actions: [REVEAL] })) };
      }
      const tab = resolveTab(view.choices.tab);
      return {
        ...(await (tab === MESSAGES_TAB ? messageTable(snapshot, view) : tabTable(write, snapshot.tabs[tab], []))),
        takenAt,
      };
    },
    details(snapshot, id, { reader, choices }) {
      if ("list" in snapshot) return undefined;
      const [write, tab] = [new TableWriter(reader), resolveTab(choices.tab)];
      return tab === MESSAGES_TAB
        ? messageDetails(write, snapshot.peek, id)
        : tabDetails(write, snapshot.tabs[tab], id, []);
    },
    exported(snapshot, ids, choices) {
      if ("list" in snapshot) return { ...exportTab(feature.id, snapshot.list, ids), prefix: undefined };
      const tab = resolveTab(choices?.tab);
      return tab === MESSAGES_TAB ? exportMessages(snapshot.peek, ids) : exportTab(tab, snapshot.tabs[tab], ids);
    },
    async act(action, id, own, snapshot) {
      const address = snapshot && "list" in snapshot ? snapshot.list.rows.find((row) => row.id === id)?.address : own;
      if (!address) return;
      const edit = findEdit(observer, address, action);
      const message = snapshot && "tabs" in snapshot ? findMessage(snapshot.peek, id) : undefined;
      if (edit) await editor.run(edit, [address]).finally(() => lag.refresh(address));
      else if (action === OPEN_QUEUE) await commands.executeCommand(SHOW_QUEUES, toUri(address), PREVIEW);
      else if (action === OPEN_JSON) await openDocument(toUri(address));
      else if (action === REVEAL) await reveal(address);
      else if (action === SHOW_LAG) await commands.executeCommand(`${SECTION}.${lagFeature.show}`, toUri(address));
      else if (action === COPY_PAYLOAD && message) await copy(formatPayload(message), localize(text("Payload copied")));
    },
  };
}

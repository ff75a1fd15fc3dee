import { commands } from "vscode";
import { type Address, addressFromUriParts, containsAddress } from "../../../../core/address";
import type { QueuePlace } from "../../../../core/contract/queues";
import { text } from "../../../../core/text";
import { queues as feature, lag as lagFeature } from "../../../../features/features";
import type { LagService } from "../../../../observer/monitors/lag-service";
import { POLL_MS } from "../../../../observer/pages/page-reading";
import { type QueueSnapshot, subscribeToQueues } from "../../../../observer/pages/queue-reading";
import { findSystem } from "../../../../systems/index";
import { localize } from "../../../localize";
import { copy } from "../../../notifications";
import { SECTION, settings } from "../../../settings";
import { openDocument, PREVIEW, SHOW_QUEUES, toUri } from "../../../uris";
import type { FeatureContext } from "../../frame/context";
import { addPanel } from "../../frame/feature";
import { findEdit } from "../../frame/place-offer";
import { TableWriter } from "../../frame/table-writer";
import { createListTab, SHOW_IN_TREE } from "../../frame/tabs/list-tab";
import type { TabbedKind } from "../../frame/tabs/select-tab";
import { createSystemTab } from "../../frame/tabs/system-tab";
import { createMessagesTab, MESSAGES_TAB } from "./message-rows";
import { buildQueueHeading, OPEN_JSON, SHOW_LAG } from "./queue-heading";

const TABS = [
  { id: "consumers", label: text("Consumers") },
  { id: "bindings", label: text("Bindings") },
  { id: "configuration", label: text("Configuration") },
] as const;

/** Adds the table of a broker's queues, and the page of each. */
export function activateQueues(context: FeatureContext, lag: LagService) {
  const panels = addPanel(context, feature, {
    kind: queuePanel(context, lag),
    intervalMs: POLL_MS,
    noConnection: text("No profile has a connection to {0} yet.", "RabbitMQ"),
  });
  return { showMessages: (queue: Address): void => panels.show(queue, { tab: MESSAGES_TAB, filter: "" }) };
}

function queuePanel({ services, editor, reveal }: FeatureContext, lag: LagService): TabbedKind<QueueSnapshot> {
  const { observer, profiles, documents } = services;
  const findPlace = (address: Address): QueuePlace =>
    findSystem(observer.connection(address)?.system ?? "")?.offers?.queues?.placeAt(address) ?? {};
  const isList = (address: Address) => findPlace(address).queue === undefined;
  const open = (queue: Address) => commands.executeCommand(SHOW_QUEUES, toUri(queue), PREVIEW);
  return {
    id: feature.id,
    title: text("Queues"),
    titleAt: (address) => (isList(address) ? undefined : text("Queue")),
    // The list's own segment would repeat the title.
    scopeOf: (snapshot, address) =>
      snapshot.list ? { ...address, path: address.path.slice(0, findPlace(address).vhost ? 1 : 0) } : undefined,
    onePer: "address",
    startsPaused: ({ profile }) => Boolean(profiles.byId(profile)?.production) && !settings.followsServer(true),
    subscribe(address, options) {
      const edited = documents.onDidChangeFile((events) => {
        const changed = events.flatMap(({ uri }) => addressFromUriParts(uri) ?? []);
        if (changed.some((one) => containsAddress(address, one) || containsAddress(one, address))) subscription.read();
      });
      const subscription = subscribeToQueues(observer, address, isList(address), options, () => edited.dispose());
      return subscription;
    },
    addHeading: (frame, reader, address, snapshot) => ({
      ...frame,
      heading: buildQueueHeading(new TableWriter(reader), findPlace(address), snapshot),
    }),
    listTabs(address, snapshot) {
      const { list, page, takenAt } = snapshot ?? {};
      if (isList(address)) return [createListTab({ label: text("Queues"), content: list, takenAt, open, reveal })];
      const tables = TABS.map((tab) => createSystemTab({ ...tab, content: page?.tabs[tab.id], takenAt }));
      return [createMessagesTab((payload) => copy(payload, localize(text("Payload copied")))), ...tables];
    },
    async act(action, _row, address) {
      const edit = findEdit(observer, address, action);
      if (edit) await editor.run(edit, [address]).finally(() => lag.refresh(address));
      else if (action === OPEN_JSON) await openDocument(toUri(address));
      else if (action === SHOW_IN_TREE.id) await reveal(address);
      else if (action === SHOW_LAG) await commands.executeCommand(`${SECTION}.${lagFeature.show}`, toUri(address));
    },
  };
}

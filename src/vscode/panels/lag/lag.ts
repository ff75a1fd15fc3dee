import type { Address } from "../../../core/address";
import type { Fact } from "../../../core/contract/system";
import { coverageOf, missingGap } from "../../../core/coverage";
import { indexBy } from "../../../core/group-by";
import { text, verbatim } from "../../../core/text";
import { lag as feature } from "../../../features/features";
import { type GroupLag, type LagSnapshot, VERDICTS, type VerdictState } from "../../../features/lag/snapshot";
import { lagRecords } from "../../../observer/exports/lag-export";
import type { LagService } from "../../../observer/monitors/lag-service";
import type { FeatureContext } from "../context";
import { addPanel, addPolling, addTreeRows, addWatches } from "../feature";
import type { TreeRows } from "../feature-overlay";
import type { PanelKind } from "../kind";
import type { OpenSearch } from "../search/search";
import { isTrouble } from "../table-writer";
import type { Watches } from "../watches";
import { lagFrame } from "./frame";
import { groupDetails } from "./group-details";
import {
  buildNotice,
  groupLag,
  groupName,
  groupRow,
  groupTable,
  outWord,
  rate,
  timeLag,
  timeLagMethod,
  VERDICT,
  verdictWords,
} from "./group-rows";

const groupsById = indexBy(
  ({ groups }: LagSnapshot) => groups,
  ({ sample }) => sample.id,
);

export function activateLag(context: FeatureContext, service: LagService, search: OpenSearch): void {
  const tree = treeRows(service);
  const watches = addWatches<LagSnapshot, GroupLag, VerdictState>(context, feature, {
    service,
    rowsOf: groupsById,
    idAt: (address) => tree.at(address)?.id,
    show: (connection, open): void => panels.show(connection, { open }),
    kind: {
      readTold: (value) => VERDICTS.find((state) => state === value),
      noticeOf: (told, { sample, verdict: { state, text: why } }) => {
        const notice = buildNotice(told, state);
        if (!notice) return undefined;
        const name = verbatim(groupName(sample.id));
        const isWarning = notice.kind === "trouble";
        const message = isWarning
          ? text("{0} is {1}. {2}", name, VERDICT[state].word, why)
          : text("{0} has recovered. {1}", name, why);
        return { told: state, message: { text: message, isWarning } };
      },
    },
    words: {
      getName: groupName,
      noWatches: text("No groups or queues are being watched."),
      selectWatches: text("Select what to stop watching"),
      watching: (name) => text("You will be notified when “{0}” becomes unhealthy or recovers.", name),
    },
  });
  const panels = addPanel(context, feature, {
    kind: lagPanel(service, watches, context, search),
    noConnection: text("No profile has a connection that reports lag yet."),
    /** A group is opened; a topic filters the table by the groups that read it. */
    wanted(address) {
      const { group, topic } = service.target(address);
      if (group === undefined && topic === undefined) return {};
      if (service.includeStream(address) !== undefined) service.refresh(address);
      const facets = { verdict: [], type: [], topic: topic === undefined ? [] : [topic] };
      return { filter: "", facets, ...(group === undefined ? {} : { open: group }) };
    },
  });
  addPolling(context, feature, { service, panels });
  addTreeRows(context, feature, { service, watches, rowsOf: groupsById, tree });
}

const treeRows = (service: LagService): TreeRows<GroupLag> => ({
  at(address) {
    const { group } = service.target(address);
    if (group === undefined) return undefined;
    const snapshot = service.current(address);
    return { id: group, row: snapshot && groupsById(snapshot).get(group) };
  },
  detail: (lag) => [verdictWords(lag.verdict), text("lag {0}", groupLag(lag))],
  icon: (lag) => {
    const tone = VERDICT[lag.verdict.state].tone;
    return isTrouble(tone) ? tone : undefined;
  },
  tone: ({ verdict }) => VERDICT[verdict.state].tone,
  facts: treeFacts,
  badge: (inTrouble) => text("Lag alerts: {0}", inTrouble),
});

function lagPanel(
  service: LagService,
  watches: Watches<LagSnapshot, GroupLag, VerdictState>,
  { reveal }: FeatureContext,
  search: OpenSearch,
): PanelKind<LagSnapshot> {
  const readGroupAddress = (connection: Address, group: string) =>
    service.groupAddress(connection, group, new AbortController().signal);

  const areQueues = (connection: Address) => service.offer(connection)?.areQueues === true;
  const areStreams = (connection: Address) => service.offer(connection)?.areStreams === true;

  const actions = (connection: Address) => (group: string) => [
    "reveal",
    ...(areQueues(connection) || areStreams(connection) ? [] : ["unread"]),
    watches.isWatched(connection, group) ? "unwatch" : "watch",
  ];
  return {
    id: feature.id,
    title: text("Consumer Lag"),
    gone: text("This no longer exists."),
    frame: (reader, connection) => lagFrame(reader, areQueues(connection), areStreams(connection)),
    subscribe: (connection, options) => service.subscribe(connection, options),
    table: (snapshot, { reader, connection }) => groupTable(snapshot, reader, actions(connection)),
    visibleRow: (snapshot, id, { reader, connection }) => {
      const group = groupsById(snapshot).get(id);
      return group && groupRow(group, reader, actions(connection)(id), true);
    },
    details: (snapshot, id, { reader, connection }) => groupDetails(snapshot, id, reader, actions(connection)(id)),
    exported: (snapshot, ids) => ({
      ...lagRecords(snapshot, ids),
      coverage: coverageOf(ids.length, ...snapshot.missing.map(missingGap)),
    }),
    act: async (action, group, connection) => {
      if (action === "watch") await watches.watch(connection, group);
      else if (action === "unwatch") await watches.stop(connection, group);
      else if (action === "reveal") await reveal(await readGroupAddress(connection, group));
      else if (action === "unread") search(await readGroupAddress(connection, group));
    },
    onDidChange: (listener) => watches.onDidChange(listener),
  };
}

const treeFacts = (lag: GroupLag): readonly Fact[] => [
  { label: text("Verdict"), value: verdictWords(lag.verdict) },
  { label: text("Why"), value: lag.verdict.text },
  { label: text("Lag"), value: groupLag(lag) },
  { label: text("Time lag"), value: timeLag(lag.timeLag) },
  ...(lag.timeLag ? [{ label: text("Method"), value: timeLagMethod(lag.timeLag) }] : []),
  ...(lag.rates.in === undefined ? [] : [{ label: text("Written"), value: rate(lag.rates.in) }]),
  ...(lag.rates.out === undefined ? [] : [{ label: outWord(lag), value: rate(lag.rates.out) }]),
];

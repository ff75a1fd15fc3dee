import type { Address } from "../../../core/address";
import type { GroupSample } from "../../../core/contract/lag";
import type { Connection, Fact } from "../../../core/contract/system";
import { coverageOf, missingGap } from "../../../core/coverage";
import { parseQueueId } from "../../../core/frameworks/job-queues/queue-ids";
import { getOrCreate, indexBy } from "../../../core/group-by";
import { Listeners } from "../../../core/listeners";
import { plural, text, verbatim } from "../../../core/text";
import { lag as feature } from "../../../features/features";
import { jobFigures } from "../../../features/lag/job-rows";
import {
  type GroupLag,
  type LagSnapshot,
  listMissing,
  VERDICTS,
  type VerdictState,
} from "../../../features/lag/snapshot";
import { lagRecords } from "../../../observer/exports/lag-export";
import type { LagService } from "../../../observer/monitors/lag-service";
import { systems } from "../../../systems/index";
import { openDocument, toUri } from "../../documents/uris";
import { reader as getReader } from "../../localize";
import type { FeatureContext } from "../context";
import { addPanel, addPolling, addTreeRows, addWatches, type TroublePanel } from "../feature";
import type { TreeRows } from "../feature-overlay";
import type { PanelKind } from "../kind";
import type { OpenSearch } from "../search/search";
import { isTrouble, NONE } from "../table-writer";
import type { Watches } from "../watches";
import { groupLag, groupTone, rate, rowTone, rowWords, stateWord, timeLag, VERDICT } from "./figures";
import { lagFrame } from "./frame";
import { actOnPartition } from "./group-actions";
import { groupDetails } from "./group-details";
import { buildNotice, groupRow, groupTable, headline } from "./group-rows";
import { JobBrowser } from "./job-browser";
import { runJobEdit } from "./job-edit";
import { groupName, KIND_VIEWS, listViews } from "./kinds";
import { NextRecords } from "./next-records";
import { PendingBrowser } from "./pending-browser";
import { linkWorkspaceCode } from "./workspace-code";

const groupsById = indexBy(
  ({ groups }: LagSnapshot) => groups,
  ({ sample }) => sample.id,
);

export function activateLag(context: FeatureContext, service: LagService, search: OpenSearch): TroublePanel {
  const tree = treeRows(service);
  const watches = addWatches<LagSnapshot, GroupLag, VerdictState>(context, feature, {
    service,
    rowsOf: groupsById,
    idAt: (address) => tree.at(address)?.id,
    show: (connection, open): void => panels.show(connection, { open }),
    kind: {
      readTold: (value) => VERDICTS.find((state) => state === value),
      noticeOf: (told, group) => {
        const { sample, verdict } = group;
        const { state } = verdict;
        const notice = buildNotice(told, state);
        if (!notice) return undefined;
        const name = verbatim(groupName(sample));
        const why = headline(group);
        const isWarning = notice.kind === "trouble";
        const message = isWarning
          ? text("{0} is {1}. {2}", name, VERDICT[state].word, why)
          : text("{0} has recovered. {1}", name, why);
        return { told: state, message: { text: message, isWarning } };
      },
    },
    words: {
      getName: (id, connection) =>
        groupName({
          id,
          kind:
            service.has(connection, "jobs") && parseQueueId(id)
              ? "jobs"
              : (service.offer(connection)?.kinds[0] ?? "group"),
        }),
      noWatches: text("No groups or queues are being watched."),
      selectWatches: text("Select what to stop watching"),
      watching: (name) => text("You will be notified when “{0}” becomes unhealthy or recovers.", name),
    },
  });
  const kind = lagPanel(service, watches, context, search);
  const panels = addPanel(context, feature, {
    kind,
    subjects: Object.fromEntries(systems.map(({ id, offers }) => [id, offers?.lag?.subject])),
    noConnection: text("No profile has a connection that reports lag yet."),
    /** A group or job queue is opened; a topic filters the table by the groups that read it. */
    async wanted(address) {
      const { group, topic } = service.target(address);
      if (group === undefined && topic === undefined) return {};
      const { signal } = new AbortController();
      const [queue] = await service.jobs.select(address, await service.includeQueues(address, signal), signal);
      if (queue) return { filter: "", facets: { verdict: [], type: [], topic: [] }, open: queue.id };
      if (service.includeStream(address) !== undefined) service.refresh(address);
      const facets = { verdict: [], type: [], topic: topic === undefined ? [] : [topic] };
      return { filter: "", facets, ...(group === undefined ? {} : { open: group }) };
    },
  });
  addPolling(context, feature, { service, panels });
  addTreeRows(context, feature, { service, watches, rowsOf: groupsById, tree });
  return {
    async showTrouble({ connection, id, state }) {
      panels.show(connection, {
        filter: "",
        facets: { verdict: [], type: [], topic: [] },
        ...(id === undefined ? {} : { open: id }),
      });
      if (id !== undefined && state === "failed") await kind.act(state, id, connection, undefined, getReader());
    },
  };
}

const treeRows = (service: LagService): TreeRows<GroupLag> => ({
  at(address) {
    const { group } = service.target(address);
    if (group === undefined) return undefined;
    const snapshot = service.current(address);
    return { id: group, row: snapshot && groupsById(snapshot).get(group) };
  },
  detail: (lag) => [...(groupLag(lag) === NONE ? [] : [text("lag {0}", groupLag(lag))]), rowWords(lag)],
  icon: (lag) => {
    const tone = groupTone(lag);
    return isTrouble(tone) ? tone : undefined;
  },
  tone: rowTone,
  facts: treeFacts,
  badge: (inTrouble) => plural(inTrouble, "1 lag alert", "{0} lag alerts"),
});

function lagPanel(
  service: LagService,
  watches: Watches<LagSnapshot, GroupLag, VerdictState>,
  context: FeatureContext,
  search: OpenSearch,
): PanelKind<LagSnapshot> {
  const { reveal, services } = context;
  const extraListeners = new Listeners();
  const changed = () => extraListeners.fire();
  // A changed profile has new connections, whose rules may decode differently.
  const extras = new WeakMap<
    Connection,
    { readonly records: NextRecords; readonly jobs: JobBrowser; readonly pending: PendingBrowser }
  >();
  const getExtras = (address: Address): ReturnType<typeof extras.get> => {
    const connection = services.observer.connection(address);
    return (
      connection &&
      getOrCreate(extras, connection, () => ({
        records: new NextRecords(
          (position) => service.nextRecord(address, position, new AbortController().signal),
          changed,
        ),
        pending: new PendingBrowser({
          read: (...request) => service.listPending(address, ...request),
          edit: (edit, targets) => context.editor.run(edit, targets).finally(() => service.refresh(address)),
          open: (entry) => openDocument(toUri(entry)),
          changed,
        }),
        jobs: new JobBrowser({
          read: (listing, signal) => service.jobs.readPage(address, listing, signal),
          linkCode: linkWorkspaceCode,
          openKey: (key) => openDocument(toUri(key)),
          async change(change) {
            // Allowing edits changes the profile, and so replaces this browser.
            if (await runJobEdit(context, service, address, change)) await getExtras(address)?.jobs.relist(change);
          },
          changed,
        }),
      }))
    );
  };

  const readGroupAddress = (connection: Address, group: string) =>
    service.groupAddress(connection, group, new AbortController().signal);

  const actions = (connection: Address) => (sample: GroupSample) => [
    ...KIND_VIEWS[sample.kind].actions(sample),
    watches.isWatched(connection, sample.id) ? "unwatch" : "watch",
  ];
  return {
    id: feature.id,
    title: text("Consumer Lag"),
    gone: text("This no longer exists."),
    frame: (reader, connection, snapshot) =>
      lagFrame(reader, listViews(snapshot?.groups ?? [], service.offer(connection)?.kinds)),
    subscribe: (connection, options) => service.subscribe(connection, options),
    table: (snapshot, { reader, connection }) =>
      groupTable(snapshot, reader, actions(connection), service.offer(connection)?.kinds),
    visibleRow: (snapshot, id, { reader, connection }) => {
      const group = groupsById(snapshot).get(id);
      return group && groupRow(group, reader, actions(connection)(group.sample), true);
    },
    details: (snapshot, id, { reader, connection }) => {
      const group = groupsById(snapshot).get(id);
      const { records, jobs, pending } = getExtras(connection) ?? {};
      const own = {
        getRecord: records?.get.bind(records),
        jobs: jobs?.list,
        getPending: pending && ((group: string) => pending.get(group, snapshot)),
      };
      return group && groupDetails(snapshot, id, reader, actions(connection)(group.sample), own);
    },
    exported: (snapshot, ids) => ({
      ...lagRecords(snapshot, ids),
      coverage: coverageOf(ids.length, ...listMissing(snapshot).map(missingGap)),
    }),
    act: async (action, group, connection, snapshot) => {
      const row = snapshot && groupsById(snapshot).get(group);
      const queue = row && jobFigures(row.sample);
      if (action === "watch") await watches.watch(connection, group);
      else if (action === "unwatch") await watches.stop(connection, group);
      else if (action === "reveal") await reveal(queue?.address ?? (await readGroupAddress(connection, group)));
      else if (action === "unread") search(await readGroupAddress(connection, group));
      else if (await getExtras(connection)?.pending.act(action, group)) return;
      else if (service.has(connection, "jobs")) await getExtras(connection)?.jobs.act(action, group);
      else await actOnPartition({ service, context, connection, snapshot }, action, group);
    },
    onDidChange: (listener) => {
      const stops = [watches.onDidChange(listener), extraListeners.add(listener)];
      return () => {
        for (const stop of stops) stop();
      };
    },
  };
}

const treeFacts = (lag: GroupLag): readonly Fact[] => [
  { label: stateWord(lag.verdict).word, value: headline(lag) },
  { label: text("Lag"), value: groupLag(lag) },
  ...(lag.timeLag ? [{ label: text("Time lag"), value: timeLag(lag.timeLag) }] : []),
  ...(lag.rates.in === undefined ? [] : [{ label: text("Produced"), value: rate(lag.rates.in) }]),
  ...(lag.rates.out === undefined ? [] : [{ label: text("Consumed"), value: rate(lag.rates.out) }]),
];

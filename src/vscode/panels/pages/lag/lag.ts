import type { Address } from "../../../../core/address";
import { getOrCreate, indexBy } from "../../../../core/collections/group-by";
import { Listeners } from "../../../../core/collections/listeners";
import type { Fact } from "../../../../core/contract/fact";
import { JOB_STATES } from "../../../../core/contract/job-queues";
import type { GroupSample } from "../../../../core/contract/lag";
import type { Connection } from "../../../../core/contract/system";
import { coverageOf, missingGap } from "../../../../core/coverage";
import { parseQueueId } from "../../../../core/frameworks/job-queues/queue-ids";
import { plural, text, verbatim } from "../../../../core/text";
import { lag as feature } from "../../../../features/features";
import { isCrashLoop } from "../../../../features/lag/containers/group-containers";
import { jobFigures } from "../../../../features/lag/job-rows";
import {
  type GroupLag,
  getDeadLetters,
  type LagSnapshot,
  listMissing,
  VERDICTS,
  type VerdictState,
} from "../../../../features/lag/snapshot";
import { lagRecords } from "../../../../observer/exports/lag-export";
import type { LagService } from "../../../../observer/monitors/lag-service";
import { systems } from "../../../../systems/index";
import type { Choices } from "../../../../webview/panel/protocol/messages";
import { findInWorkspace } from "../../../links/find-in-workspace";
import { openRow } from "../../../uris";
import type { FeatureContext } from "../../frame/context";
import { addPanel, addPolling, addTreeRows, addWatches, type TroublePanel } from "../../frame/feature";
import type { TreeRows } from "../../frame/feature-overlay";
import type { PanelKind } from "../../frame/kind";
import { findEdit } from "../../frame/place-offer";
import { isTrouble, NONE, TableWriter, writeRows } from "../../frame/table-writer";
import type { Watches } from "../../frame/watches";
import { editGroup, findGroupItem } from "../monitors/group-item";
import {
  cellWords,
  groupLag,
  groupTone,
  nameNote,
  rate,
  rowTone,
  rowWords,
  stateWord,
  timeLag,
  VERDICT,
} from "../monitors/lag-figures";
import { actOnProgram, isProgramAction } from "../monitors/program-actions";
import { DEAD_LETTER_EDITS } from "../queues/queue-edits";
import { SHOW_LOCK } from "./container-details";
import { describeFinding } from "./finding-text";
import { lagFrame } from "./frame";
import { actOnPartition, openPosition, resetOffsets } from "./group-actions";
import { groupDetails } from "./group-details";
import { buildNotice, groupRow, groupTable } from "./group-rows";
import { findGroupInCode, groupName, KIND_VIEWS, listViews } from "./kinds";
import { OPEN_POSITION, RESET_TO_EARLIEST } from "./lag-events";
import { NextRecords } from "./next-records";
import { PastRequests } from "./past-requests";
import { choosePeriod, describePast, fitRange, READ_PAST } from "./period";
import { describeQueueRow } from "./queue-detail";

const groupsById = indexBy(
  ({ groups }: LagSnapshot) => groups,
  ({ sample }) => sample.id,
);

/** Adds Consumer Lag. */
export function activateLag(context: FeatureContext, service: LagService, linked: LinkedPages) {
  const tree = treeRows(service);
  const watches = addWatches<LagSnapshot, GroupLag, VerdictState>(context, feature, {
    service,
    // A watch notifies once, so it waits for the verdicts that the past may correct.
    rowsOf: (snapshot) => (snapshot.past?.state === "reading" ? new Map() : groupsById(snapshot)),
    idAt: (address) => tree.at(address)?.id,
    show: (connection, open): void => panels.show(connection, { open }),
    kind: {
      readTold: (value) => VERDICTS.find((state) => state === value),
      noticeOf: (told, group) => {
        const { sample, verdict } = group;
        const state = isCrashLoop(group) ? "STALLED" : verdict.state;
        const notice = buildNotice(told, state);
        if (!notice || group.ownAction) return undefined;
        const name = verbatim(groupName(sample));
        const why = describeFinding(group);
        const isWarning = notice.kind === "trouble";
        const message = isWarning
          ? text("{0}: {1}. {2}", name, nameNote(group) ?? VERDICT[state].word, why)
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
      title: text("Consumer Lag"),
      watching: (name) => text("You will be notified when “{0}” becomes unhealthy or recovers.", name),
    },
  });
  const showLag = (connection: Address, id: string | undefined): void =>
    panels.show(connection, {
      filter: "",
      facets: { verdict: [], type: [], topic: [] },
      ...(id === undefined ? {} : { open: id }),
    });
  const kind = lagPanel(service, watches, context, linked);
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
  const lag: TroublePanel = { showTrouble: ({ connection, id }) => showLag(connection, id) };
  return { lag, showLag };
}

const treeRows = (service: LagService): TreeRows<GroupLag> => ({
  at(address) {
    const { group } = service.target(address);
    if (group === undefined) return undefined;
    const snapshot = service.current(address);
    return { id: group, row: snapshot && groupsById(snapshot).get(group) };
  },
  detail: (lag) =>
    lag.sample.kind === "queue"
      ? (describeQueueRow(lag) ?? [])
      : [...(groupLag(lag) === NONE ? [] : [text("lag {0}", groupLag(lag))]), cellWords(lag)],
  replacesDetail: (lag) => describeQueueRow(lag) !== undefined,
  icon: (lag) => {
    const tone = groupTone(lag);
    return isTrouble(tone) ? tone : undefined;
  },
  tone: rowTone,
  facts: treeFacts,
  badge: (inTrouble) => plural(inTrouble, "1 lag alert", "{0} lag alerts"),
});

/** The actions of the tree that this page has for all kinds of rows, under its own IDs. */
const OWN_ACTIONS = [feature.show, feature.watches.watch, feature.watches.unwatch, "findInWorkspace", "search"];

/** The pages that a row leads to. */
interface LinkedPages {
  search(group: Address): void;
  showJobs(connection: Address, queue: string, state?: string): void;
  showPending(connection: Address, group: string): void;
  showLock(connection: Address, lock: string): void;
  setPosition(connection: Address, group: string): Promise<void>;
}

function lagPanel(
  service: LagService,
  watches: Watches<LagSnapshot, GroupLag, VerdictState>,
  context: FeatureContext,
  { search, showJobs, showPending, showLock, setPosition }: LinkedPages,
): PanelKind<LagSnapshot> {
  const { reveal, services } = context;
  const { programs } = services.observer;
  const extraListeners = new Listeners();
  const changed = () => extraListeners.fire();
  // A changed profile has new connections, whose rules may decode differently.
  const nextRecords = new WeakMap<Connection, NextRecords>();
  const getRecords = (address: Address): NextRecords | undefined => {
    const connection = services.observer.connection(address);
    const create = () =>
      new NextRecords((position) => service.nextRecord(address, position, new AbortController().signal), changed);
    return connection && getOrCreate(nextRecords, connection, create);
  };

  // Each page passes its own address object to all calls.
  const pastRequests = new WeakMap<Address, PastRequests>();

  const readGroupAddress = (connection: Address, group: string) =>
    service.groupAddress(connection, group, new AbortController().signal);

  const showQueue = async (connection: Address, queue: string) =>
    openRow({ address: await readGroupAddress(connection, queue), opens: "queues" });

  async function editQueue(id: string, connection: Address, queue: string): Promise<void> {
    const edit = findEdit(services.observer, connection, id);
    if (edit) await context.editor.run(edit, [await readGroupAddress(connection, queue)]);
    service.refresh(connection);
  }

  function showLockOf(group: GroupLag | undefined): void {
    const { wait } = group?.containers?.note ?? {};
    if (wait) showLock(wait.connection, wait.lock.id);
  }

  const actions = (connection: Address) => (sample: GroupSample) => [
    ...KIND_VIEWS[sample.kind].actions(sample),
    watches.isWatched(connection, sample.id) ? "unwatch" : "watch",
    "find",
  ];
  return {
    id: feature.id,
    title: text("Consumer Lag"),
    gone: text("This no longer exists."),
    frame: (reader, connection, snapshot, choices) =>
      lagFrame(
        reader,
        listViews(snapshot?.groups ?? [], service.offer(connection)?.kinds),
        snapshot,
        services.observer.connection(connection),
        choosePeriod(choices),
      ),
    subscribe(connection, options) {
      const subscription = service.subscribe(connection, options);
      const read = (spanMs: number) => {
        service.monitor(connection).requestPast(spanMs);
        if (subscription.state.status === "paused") subscription.read();
      };
      const requests = new PastRequests(read, () => services.profiles.byId(connection.profile)?.production === true);
      pastRequests.set(connection, requests);
      return Object.assign(subscription, { choose: (choices: Choices) => requests.choose(choosePeriod(choices).ms) });
    },
    async table(snapshot, { reader, connection }) {
      const isOffered = snapshot.past && pastRequests.get(connection)?.isOffered(snapshot.past);
      const table = await groupTable(snapshot, reader, actions(connection), service.offer(connection)?.kinds);
      const rows = await writeRows(table.rows, (row) => ({
        ...row,
        item: findGroupItem(service, connection, groupsById(snapshot).get(row.id), OWN_ACTIONS),
      }));
      return { ...table, rows, extent: describePast(snapshot, new TableWriter(reader), isOffered) };
    },
    visibleRow: (snapshot, id, { reader, connection, choices }) => {
      const group = groupsById(snapshot).get(id);
      const from = snapshot.takenAt - choosePeriod(choices).ms;
      // All rows have the same range, so that their lines can be compared.
      const range = fitRange({ from, to: snapshot.takenAt }, snapshot.past?.since ?? from);
      return group && groupRow(group, reader, actions(connection)(group.sample), range);
    },
    details: (snapshot, id, { reader, connection, choices }) => {
      const group = groupsById(snapshot).get(id);
      if (group?.sample.kind === "group") service.monitor(connection).follow(id);
      const records = getRecords(connection);
      const own = {
        getRecord: records?.get.bind(records),
        periodMs: choosePeriod(choices).ms,
        programs: programs.show(connection),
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
      const panel = { service, context, connection, snapshot };
      if (isProgramAction(action)) await actOnProgram(context, action, group, connection);
      else if (action === SHOW_LOCK) showLockOf(row);
      else if (action === "watch") await watches.watch(connection, group);
      else if (action === "unwatch") await watches.stop(connection, group);
      else if (action === READ_PAST) pastRequests.get(connection)?.click();
      else if (action === RESET_TO_EARLIEST) await resetOffsets(panel, group, "earliest");
      else if (action === "resetOffsets") await resetOffsets(panel, group);
      else if (action === OPEN_POSITION) await openPosition(service, connection, group);
      else if (action === "reveal")
        await reveal(queue?.address ?? row?.sample.query?.address ?? (await readGroupAddress(connection, group)));
      else if (action === "find" && row) await findInWorkspace(findGroupInCode(row.sample));
      else if (action === "unread") search(await readGroupAddress(connection, group));
      else if (action === "queue") await showQueue(connection, group);
      else if (DEAD_LETTER_EDITS.some(({ id }) => id === action)) await editQueue(action, connection, group);
      else if (action === "jobs") showJobs(connection, group);
      else if (JOB_STATES.some((state) => state === action)) showJobs(connection, group, action);
      else if (action === "pending") showPending(connection, group);
      else if (action === "setPosition")
        await setPosition(connection, group).finally(() => service.refresh(connection));
      else await actOnPartition(panel, action, group);
    },
    wrapItemEdit: (run, [id = ""], snapshot, connection) =>
      editGroup(service, connection, groupsById(snapshot).get(id), run),
    onDidChange: (listener) => {
      const stops = [watches.onDidChange(listener), extraListeners.add(listener), programs.onDidChange(listener)];
      return () => {
        for (const stop of stops) stop();
      };
    },
  };
}

const treeFacts = (lag: GroupLag): readonly Fact[] => [
  {
    label: getDeadLetters(lag) || nameNote(lag) ? rowWords(lag) : stateWord(lag.verdict).word,
    value: describeFinding(lag),
  },
  { label: text("Lag"), value: groupLag(lag) },
  ...(lag.timeLag ? [{ label: text("Time lag"), value: timeLag(lag.timeLag) }] : []),
  ...(lag.rates.in === undefined ? [] : [{ label: text("Produced"), value: rate(lag.rates.in) }]),
  ...(lag.rates.out === undefined ? [] : [{ label: text("Consumed"), value: rate(lag.rates.out) }]),
];

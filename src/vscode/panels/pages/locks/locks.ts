import type { Address } from "../../../../core/address";
import { shown } from "../../../../core/bytes";
import type { Fact } from "../../../../core/contract/fact";
import { plural, text } from "../../../../core/text";
import { locks as feature } from "../../../../features/features";
import { formatLockId } from "../../../../features/locks/identity";
import { holderText, listHolders } from "../../../../features/locks/labels";
import { findNameInCode } from "../../../../features/locks/name-in-code";
import type { LockSnapshot, LockStatus } from "../../../../features/locks/snapshot";
import { findInLocks } from "../../../../features/trouble/findings";
import type { LockEvents } from "../../../../observer/monitors/lock-events";
import { type LockService, locksById } from "../../../../observer/monitors/lock-service";
import { findInWorkspace } from "../../../links/find-in-workspace";
import type { FeatureContext } from "../../frame/context";
import { addPanel, addPolling, addTreeRows, addWatches, type TroublePanel } from "../../frame/feature";
import type { TreeRows } from "../../frame/feature-overlay";
import type { InitialChoices } from "../../frame/kind";
import type { Panels } from "../../frame/panels";
import { TableWriter } from "../../frame/table-writer";
import type { PageTab, TabbedKind } from "../../frame/tabs/select-tab";
import { actOnProgram, isProgramAction } from "../monitors/program-actions";
import { LockChanges } from "./lock-changes";
import { changeCommands } from "./lock-commands";
import { needsAttention, selectFindings } from "./lock-findings";
import { lockHeading } from "./lock-heading";
import { buildLockNotice, isSeen, lockOfId, noticeText, type Seen } from "./lock-notices";
import {
  type LockPage,
  NOW_TAB,
  RECORD,
  RECORDING_TAB,
  SHOW_RECORDING,
  STOP,
  subscribeToPage,
  UNFILTERED,
} from "./lock-page";
import { inTrouble, lifeText, stateWord, typeText, verdictText } from "./lock-rows";
import { createNowTab, type LockPanelParts } from "./now-tab";
import { Recorder } from "./recorder";
import { RecordingStatus } from "./recording-status";
import { createRecordingTab } from "./recording-tab";

interface LocksPanel extends TroublePanel {
  /** Opens a lock's row in the recording. */
  showRecorded(connection: Address, id: string): void;
}

export function activateLocks(context: FeatureContext, service: LockService, events: LockEvents): LocksPanel {
  const changes = new LockChanges(service);
  const { editor, services, reveal } = context;
  const tree = treeRows(service);
  const watches = addWatches<LockSnapshot, LockStatus, Seen>(context, feature, {
    service,
    rowsOf: locksById,
    idAt: (address) => tree.at(address)?.id,
    show: (connection, open): void => panels.show(connection, { tab: NOW_TAB, open }),
    kind: {
      // Without this, a lock that stays free would no longer be read.
      begin: ({ connection, id }) => {
        const { name, database } = lockOfId(id);
        service.monitor(connection).follow(name, "watch", database);
      },
      readTold: (value) => (isSeen(value) ? value : undefined),
      noticeOf: (before, lock) => {
        const next = buildLockNotice(before, lock);
        if (!next?.notice) return next && { told: next.told };
        return {
          told: next.told,
          message: {
            text: noticeText(next.notice, lock),
            isWarning: next.notice.kind === "finding" || inTrouble(lock),
          },
        };
      },
    },
    words: {
      getName: (id) => shown(lockOfId(id).name),
      title: text("Lock Status"),
      watching: (name) => text("You will be notified when “{0}” is released, is held long or leaks.", name),
    },
  });
  const find = (name: Uint8Array, address: Address) => {
    const connection = services.observer.connection(address);
    return findInWorkspace(findNameInCode(name, connection && services.observer.delimiter(connection)));
  };
  const recorder = new Recorder(context, service, () => panels);
  const panels: Panels<LockPage> = addPanel(context, feature, {
    kind: lockPanel({ service, watches, events, changes, editor, services, reveal, recorder, find }, context),
    noConnection: text("No profile has a connection with locks yet."),
    wanted: async (address) => ({ tab: NOW_TAB, ...(await chooseInitialView(address, service)) }),
    // A database that an earlier row has selected would hide the locks of the others.
    whole: { facets: { database: [] } },
  });
  addPolling(context, feature, { service, panels });
  addTreeRows(context, feature, { service, watches, rowsOf: locksById, tree });
  context.addCommands(changeCommands({ service, changes, editor, panels, profiles: services.profiles }));
  context.addCommands(recorder.listCommands());
  context.extension.subscriptions.push(
    recorder,
    new RecordingStatus(service.recordings, (connection) => panels.subject(connection)),
  );
  return {
    showRecorded: (connection, open) => panels.show(connection, { ...UNFILTERED, tab: RECORDING_TAB, open }),
    showTrouble({ connection, id }) {
      const recorded = service.recordings.current(connection)?.recording.findings ?? [];
      const snapshot = service.current(connection);
      const isAwaited =
        snapshot && findInLocks(snapshot).findings.some((one) => one.id === id && one.state === "awaited");
      const isRecorded = isAwaited || (id !== undefined && selectFindings(recorded, [{ id }]).some(needsAttention));
      panels.show(connection, {
        ...UNFILTERED,
        tab: isRecorded ? RECORDING_TAB : NOW_TAB,
        ...(id === undefined ? {} : { open: id }),
      });
    },
  };
}

const treeRows = (service: LockService): TreeRows<LockStatus> => ({
  at(address) {
    const lock = service.lockAt(address);
    return lock && lock.state !== "plain" ? { id: lock.id, row: lock } : undefined;
  },
  detail: (lock) => [stateWord(lock).word],
  icon: (lock) => (inTrouble(lock) ? "warning" : "lock"),
  tone: (lock) => stateWord(lock).tone,
  facts: treeFacts,
  badge: (number) => plural(number, "1 lock alert", "{0} lock alerts"),
});

/** A row selects its database. A key is opened, and a prefix filters the table. */
async function chooseInitialView(address: Address, service: LockService): Promise<InitialChoices> {
  const { name, prefix, database } = service.target(address);
  const facets = { ...UNFILTERED.facets, database: database === undefined ? [] : [`db${database}`] };
  // A znode has both a name and a prefix: it may be a lock or have locks below it, and its name finds both.
  if (prefix || !name) return { filter: prefix ? shown(name ?? prefix) : "", facets };
  const lock = await service.resolveName(address, name, new AbortController().signal);
  service.monitor(address).follow(name, "key", lock.database);
  return { filter: "", facets, open: formatLockId(lock) };
}

const treeFacts = (lock: LockStatus): readonly Fact[] => [
  { label: text("Lock"), value: stateWord(lock).word },
  { label: text("Why"), value: verdictText(lock) },
  { label: text("Type"), value: typeText(lock) },
  ...listHolders(lock).map((holder) => ({ label: text("Holder"), value: holderText(holder) })),
  ...(lock.ttlMs === undefined ? [] : [{ label: text("Time to live"), value: lifeText(lock) }]),
];

function lockPanel(parts: LockPanelParts, context: FeatureContext): TabbedKind<LockPage> {
  const { service, watches, events, changes, services, recorder, find } = parts;
  const { programs } = services.observer;
  const addProgramActions = (tab: PageTab<LockPage>): PageTab<LockPage> => ({
    ...tab,
    async act(action, row, connection, ...rest) {
      if (isProgramAction(action)) await actOnProgram(context, action, row, connection);
      else await tab.act?.(action, row, connection, ...rest);
    },
  });
  return {
    id: feature.id,
    title: text("Lock Status"),
    subscribe: (connection, options) => subscribeToPage(service, connection, options),
    listTabs: (connection, page) => [
      addProgramActions(createNowTab(parts, connection, page)),
      ...(recorder.canRecord(connection)
        ? [addProgramActions(createRecordingTab({ recordings: service.recordings, programs, find }, page?.recorded))]
        : []),
    ],
    addHeading: (frame, reader, connection, page) => ({
      ...frame,
      ...lockHeading(new TableWriter(reader), page, services.observer.connection(connection), frame.tabs?.selected),
    }),
    async act(action, _row, connection) {
      if (action === RECORD) await recorder.record(connection);
      else if (action === STOP) await recorder.stop(connection);
      else if (action === SHOW_RECORDING) recorder.show(connection);
    },
    onDidChange: (listener) => {
      const stop = [watches, events, changes, programs].map((one) => one.onDidChange(listener));
      return () => {
        for (const end of stop) end();
      };
    },
  };
}

import { type Address, segment } from "../../../core/address";
import { shown } from "../../../core/bytes";
import type { Fact } from "../../../core/contract/system";
import { coverageOf, missingGap } from "../../../core/coverage";
import { Failure } from "../../../core/failure";
import { type Text, text, verbatim } from "../../../core/text";
import { locks as feature } from "../../../features/features";
import { holderText, listHolders, lockName } from "../../../features/locks/labels";
import type { LockSnapshot, LockStatus } from "../../../features/locks/snapshot";
import { LockChanges } from "../../../observer/edits/lock-changes";
import { lockRecords } from "../../../observer/exports/lock-export";
import { LockEvents, type LockService, locksById } from "../../../observer/monitors/lock-service";
import type { FeatureContext } from "../context";
import { addPanel, addPolling, addTreeRows, addWatches } from "../feature";
import type { TreeRows } from "../feature-overlay";
import type { InitialChoices, PanelKind } from "../kind";
import type { Watches } from "../watches";
import { changeCommands, runLockEdit } from "./lock-commands";
import { type LockExtras, lockDetails } from "./lock-details";
import {
  buildLockNotice,
  inTrouble,
  isSeen,
  LOCK_STATE,
  type LockNotice,
  lifeText,
  lockFrame,
  lockOfId,
  lockRow,
  lockTable,
  type Seen,
  typeText,
} from "./lock-rows";

export function activateLocks(context: FeatureContext, service: LockService): void {
  const events = new LockEvents(service, context.logError);
  const changes = new LockChanges(service);
  const { editor } = context;
  const tree = treeRows(service);
  const watches = addWatches<LockSnapshot, LockStatus, Seen>(context, feature, {
    service,
    rowsOf: locksById,
    idAt: (address) => tree.at(address)?.id,
    show: (connection, open): void => panels.show(connection, { open }),
    kind: {
      // Without this, a lock that stays free would no longer be read.
      begin: ({ connection, id }) => {
        const { name, database } = lockOfId(id);
        service.monitor(connection).follow(name, "lock", database);
      },
      readTold: (value) => (isSeen(value) ? value : undefined),
      noticeOf: (before, lock) => {
        const next = buildLockNotice(before, lock);
        if (!next?.notice) return next && { told: next.told };
        return {
          told: next.told,
          message: { text: noticeText(next.notice, lock), isWarning: next.notice.kind === "leaked" },
        };
      },
    },
    words: {
      getName: (id) => shown(lockOfId(id).name),
      noWatches: text("No locks are being watched."),
      selectWatches: text("Select the locks to stop watching"),
      watching: (name) => text("You will be notified when “{0}” is released or leaks.", name),
    },
  });
  const panels = addPanel(context, feature, {
    kind: lockPanel({ service, watches, events, changes, editor, reveal: context.reveal }),
    noConnection: text("No profile has a connection with locks yet."),
    wanted: (address) => chooseInitialView(address, service),
  });
  addPolling(context, feature, { service, panels });
  addTreeRows(context, feature, { service, watches, rowsOf: locksById, tree });
  context.addCommands(changeCommands({ service, changes, editor, panels, profiles: context.services.profiles }));
  context.extension.subscriptions.push(events);
}

const treeRows = (service: LockService): TreeRows<LockStatus> => ({
  at(address) {
    const lock = service.lockAt(address);
    return lock && lock.state !== "plain" ? { id: lock.id, row: lock } : undefined;
  },
  detail: ({ state }) => [LOCK_STATE[state].word],
  icon: ({ state }) => (inTrouble(state) ? "warning" : "lock"),
  tone: ({ state }) => LOCK_STATE[state].tone,
  facts: treeFacts,
  badge: (number) => text("Lock alerts: {0}", number),
});

/** A key is opened; a prefix filters the table by the locks below it that have been found. */
async function chooseInitialView(address: Address, service: LockService): Promise<InitialChoices> {
  const { name, prefix, database } = service.target(address);
  if (!name && !prefix && database === undefined) return {};
  // It may be a lock, or have locks below it: the filter finds both.
  if (name && prefix) return { filter: shown(prefix), facets: NO_FACETS };
  const other = await service.otherDatabase(address, database, new AbortController().signal);
  if (other !== undefined && prefix) throw otherDatabase(other, database ?? "");
  if (!name) return { filter: prefix ? shown(prefix) : "", facets: NO_FACETS };
  const id = segment(name);
  service.monitor(address).follow(name, "key", other === undefined ? undefined : database);
  return { filter: "", facets: NO_FACETS, open: other === undefined ? id : `${database}/${id}` };
}

const NO_FACETS = { state: [], type: [], holder: [] };

const otherDatabase = (own: string, database: string): Failure =>
  new Failure({
    code: "unsupported",
    what: text("This connection scans for locks in database {0}, not in {1}.", verbatim(own), verbatim(database)),
    fix: text("Add a connection whose URL ends with /{0}.", verbatim(database)),
  });

const treeFacts = (lock: LockStatus): readonly Fact[] => [
  { label: text("Lock"), value: LOCK_STATE[lock.state].word },
  { label: text("Why"), value: lock.rule },
  { label: text("Type"), value: typeText(lock) },
  ...listHolders(lock).map((holder) => ({ label: text("Holder"), value: holderText(holder) })),
  ...(lock.ttlMs === undefined ? [] : [{ label: text("Time to live"), value: lifeText(lock) }]),
];

function noticeText(notice: LockNotice, lock: LockStatus): Text {
  const name = verbatim(lockName(lock));
  const holder = verbatim(lock.holders[0]?.id ?? "");
  switch (notice.kind) {
    case "leaked":
      return text("{0} has leaked. {1}", name, lock.rule);
    case "released":
      return text("{0} is now free.", name);
    case "acquired":
      return text("{0} is now held by {1}.", name, holder);
    case "handedOver":
      return text("{0} is no longer held by {1}; {2} holds it now.", name, notice.from, holder);
  }
}

interface PanelParts {
  readonly service: LockService;
  readonly watches: Watches<LockSnapshot, LockStatus, Seen>;
  readonly events: LockEvents;
  readonly changes: LockChanges;
  readonly editor: FeatureContext["editor"];
  reveal(address: Address): Promise<void>;
}

function lockPanel(parts: PanelParts): PanelKind<LockSnapshot> {
  const { service, watches, events, changes } = parts;
  return {
    id: feature.id,
    title: text("Lock Status"),
    gone: text("This lock no longer exists."),
    frame: lockFrame,
    subscribe: (connection, options) => service.subscribe(connection, options),
    table: (snapshot, { reader }) => lockTable(snapshot, reader),
    visibleRow: (snapshot, id, { reader, connection }) => {
      const lock = locksById(snapshot).get(id);
      return lock && lockRow(lock, reader, buildExtras(parts, connection, lock));
    },
    details: (snapshot, id, { reader, connection }) => {
      const lock = locksById(snapshot).get(id);
      return lock && lockDetails(snapshot, lock, reader, buildExtras(parts, connection, lock));
    },
    exported: (snapshot, ids) => ({
      ...lockRecords(snapshot, ids),
      coverage: coverageOf(ids.length, ...(snapshot.coverage?.gaps ?? []), ...snapshot.missing.map(missingGap)),
    }),
    act: async (action, id, connection, snapshot) => {
      const lock = snapshot && locksById(snapshot).get(id);
      // The webview may send anything, so only actions that the row offers are accepted.
      if (!lock || !buildExtras(parts, connection, lock).actions.includes(action)) throw notOffered();
      await act(parts, action, lock, connection);
    },
    onDidChange: (listener) => {
      const stop = [watches, events, changes].map((one) => one.onDidChange(listener));
      return () => {
        for (const end of stop) end();
      };
    },
  };
}

function buildExtras({ watches, events, changes }: PanelParts, connection: Address, lock: LockStatus): LockExtras {
  const listening = events.of(connection, lock);
  const isWatched = watches.isWatched(connection, lock.id);
  const change = changes.of(connection, lock.id);
  return {
    actions: [
      "reveal",
      isWatched ? "unwatch" : "watch",
      ...(lock.asked && !isWatched ? ["remove"] : []),
      ...(lock.database === undefined && events.canListen(connection) ? [listening ? "unlisten" : "listen"] : []),
      ...changes.offered(connection, lock),
    ],
    ...(listening ? { listening } : {}),
    ...(change ? { change } : {}),
  };
}

async function act(parts: PanelParts, action: string, lock: LockStatus, connection: Address): Promise<void> {
  const { service, watches, events, reveal } = parts;
  const { signal } = new AbortController();
  switch (action) {
    case "reveal":
      return reveal(await service.lockAddress(connection, lock, signal));
    case "watch":
      return watches.watch(connection, lock.id);
    case "unwatch":
      return watches.stop(connection, lock.id);
    case "remove":
      service.monitor(connection).unfollow(lock.name, lock.database);
      return service.refresh(connection);
    case "listen":
      return events.listen(connection, lock);
    case "unlisten":
      return events.stop(connection, lock);
    case "release":
    case "extend":
      return runLockEdit(parts, action, connection, lock);
  }
}

const notOffered = (): Failure =>
  new Failure({
    code: "forbidden",
    what: text("This action is not currently available for this lock."),
    why: text("It has changed in the meantime, or the profile is read-only."),
  });

// The tab with the locks of the latest sample, and their actions.

import type { Address } from "../../../../core/address";
import { shown } from "../../../../core/bytes";
import { getOrCreate } from "../../../../core/collections/group-by";
import { coverageOf, missingGap } from "../../../../core/coverage";
import { Failure } from "../../../../core/failure";
import { render, text } from "../../../../core/text";
import { locks as feature } from "../../../../features/features";
import type { LockSnapshot, LockStatus } from "../../../../features/locks/snapshot";
import { countFindings, type TroubleCount } from "../../../../features/trouble/counts";
import { findInLocks } from "../../../../features/trouble/findings";
import { lockRecords } from "../../../../observer/exports/lock-export";
import type { LockEvents } from "../../../../observer/monitors/lock-events";
import { type LockService, locksById } from "../../../../observer/monitors/lock-service";
import { allowEditing } from "../../../edits/allow-editing";
import type { FeatureContext } from "../../frame/context";
import { NO_ROWS, type PageItem } from "../../frame/kind";
import { writeRows } from "../../frame/table-writer";
import type { PageTab } from "../../frame/tabs/select-tab";
import { WITHOUT_ROWS } from "../../frame/tabs/system-tab";
import type { Watches } from "../../frame/watches";
import { ALLOW_RELEASE } from "./lock-cause";
import type { LockChanges } from "./lock-changes";
import { runLockEdit } from "./lock-commands";
import { type LockExtras, lockDetails } from "./lock-details";
import { describeTabProblem, nameClients, selectFindings } from "./lock-findings";
import { lockFrame } from "./lock-frame";
import { lockOfId, type Seen } from "./lock-notices";
import { FIND, type LockPage, listCurrentFindings, NOW_TAB, RECORD, SHOW_RECORDING } from "./lock-page";
import { lockRow, lockTable } from "./lock-rows";
import type { Recorder } from "./recorder";

export interface LockPanelParts {
  readonly service: LockService;
  readonly watches: Watches<LockSnapshot, LockStatus, Seen>;
  readonly events: LockEvents;
  readonly changes: LockChanges;
  readonly editor: FeatureContext["editor"];
  readonly services: FeatureContext["services"];
  readonly recorder: Recorder;
  /** Searches the workspace for the name of a lock. */
  find(name: Uint8Array, connection: Address): Promise<void>;
  reveal(address: Address): Promise<void>;
}

const problems = new WeakMap<LockSnapshot, readonly TroubleCount[]>();

/** The trouble of the sample itself. It is counted once, since the tabs are listed often. */
const findProblem = (now: LockSnapshot) =>
  describeTabProblem(getOrCreate(problems, now, () => countFindings(findInLocks({ ...now, recorded: [] }).findings)));

export function createNowTab(
  parts: LockPanelParts,
  connection: Address,
  page: LockPage | undefined,
): PageTab<LockPage> {
  const { programs } = parts.services.observer;
  const now = page?.now;
  const findings = listCurrentFindings(page);
  const findLock = (id: string) => now && locksById(now).get(id);
  const offer = page?.recorded?.isRunning ? SHOW_RECORDING : RECORD;
  return {
    id: NOW_TAB,
    label: text("Now"),
    count: now?.locks.length,
    problem: now && findProblem(now),
    frame: (reader) => lockFrame(reader, now, parts.recorder.canRecord(connection) ? offer : undefined),
    async table(_page, { reader }) {
      if (!now) return { ...NO_ROWS, isLoading: true };
      const table = await lockTable(now, reader, findings);
      return {
        ...table,
        rows: await writeRows(table.rows, (row) => ({
          ...row,
          item: findItem(parts.service, connection, findLock(row.id)),
        })),
      };
    },
    visibleRow(_page, id, { reader }) {
      const lock = findLock(id);
      return lock && lockRow(lock, { database: now?.database, findings }, reader, buildExtras(parts, connection, lock));
    },
    details({ holds }, id, { reader }) {
      const lock = findLock(id);
      if (now && lock) {
        const extras = {
          ...buildExtras(parts, connection, lock),
          holds: holds.timeline(id),
          findings: nameClients(selectFindings(findings, [lock]), page?.recorded, reader),
          programs: programs.show(connection),
        };
        return lockDetails(now, lock, reader, extras);
      }
      const lines = now ? [{ text: render(text("This lock no longer exists."), reader) }] : [];
      return { title: shown(lockOfId(id).name), actions: [], sections: [{ kind: "sentences", id: "gone", lines }] };
    },
    /** The name of a process is only shown. Copies and exports get the holder as the server has it. */
    async readCell(_page, id, column) {
      const lock = findLock(id);
      const [holder] = column === "holder" && lock?.holderProgram ? lock.holders : [];
      return holder && { value: holder.decoded ?? holder.id };
    },
    exported: (_page, ids) =>
      now
        ? {
            ...lockRecords(now, ids),
            coverage: coverageOf(ids.length, ...(now.coverage?.gaps ?? []), ...now.missing.map(missingGap)),
          }
        : WITHOUT_ROWS.exported(),
    async act(action, id) {
      if (action === SHOW_RECORDING) return parts.recorder.show(connection, id);
      const lock = findLock(id);
      // The webview may send anything, so only actions that the row offers are accepted.
      if (!lock || !isOffered(action, buildExtras(parts, connection, lock))) throw notOffered();
      await act(parts, action, lock, connection);
    },
  };
}

/** The actions of the tree that this tab has under its own IDs. */
const OWN_ACTIONS = [
  feature.showRow,
  feature.watches.watch,
  feature.watches.unwatch,
  ...Object.keys(feature.edits),
  "findInWorkspace",
];

/** The key of a lock. A lock on other masters, or on several, is not the key that the tree shows under its name. */
function findItem(service: LockService, connection: Address, lock: LockStatus | undefined): PageItem | undefined {
  if (!lock || lock.quorum) return undefined;
  const address = service.source(connection)?.address(lock.name, lock.database);
  return address && service.lockAt(address)?.id === lock.id ? { address, omits: OWN_ACTIONS } : undefined;
}

const isOffered = (action: string, { actions, needsEditAccess }: LockExtras): boolean =>
  action === ALLOW_RELEASE ? needsEditAccess || actions.includes("release") : actions.includes(action);

function buildExtras(
  { service, services, watches, events, changes, recorder }: LockPanelParts,
  connection: Address,
  lock: LockStatus,
): LockExtras {
  const listening = events.of(connection, lock);
  const isWatched = watches.isWatched(connection, lock.id);
  const hasEdits = services.observer.connection(connection)?.system === feature.editSystem;
  const change = changes.of(connection, lock.id);
  return {
    actions: [
      ...(hasEdits ? changes.offered(connection, lock).toReversed() : []),
      isWatched ? "unwatch" : "watch",
      "reveal",
      FIND.id,
      ...(recorder.canRecord(connection) && (lock.holders.length || lock.oftenExpires) ? [RECORD] : []),
      ...(lock.asked && !isWatched ? ["remove"] : []),
      ...(events.canListen(connection) ? [listening ? "unlisten" : "listen"] : []),
    ],
    needsEditAccess: hasEdits && !service.mayEdit(connection) && lock.release !== undefined,
    ...(listening ? { listening } : {}),
    ...(change ? { change } : {}),
  };
}

async function act(parts: LockPanelParts, action: string, lock: LockStatus, connection: Address): Promise<void> {
  const { service, watches, events, reveal } = parts;
  const { signal } = new AbortController();
  switch (action) {
    case "reveal":
      return reveal(await service.lockAddress(connection, lock, signal));
    case FIND.id:
      return parts.find(lock.name, connection);
    case RECORD:
      return parts.recorder.record(connection, lock.id);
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
    case ALLOW_RELEASE: {
      const profile = parts.services.profiles.byId(connection.profile);
      if (profile?.access === "observe") await allowEditing(profile);
      return service.mayEdit(connection) ? runLockEdit(parts, "release", connection, lock) : undefined;
    }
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

import type { Problem } from "../../core/contract/lag";
import type { Entry, EntryAge, LockClient, MasterSample } from "../../core/contract/locks";
import type { Convention, HeldLock, InterpretedLock, ReadContext } from "./convention";
import type { Vote } from "./rules";
import type { Holder, LockAtMaster, MasterStatus } from "./snapshot";

/** A lock that could not be read. `ttl` is its time to live, if that is known without its value. */
interface Unread {
  readonly state: "unreachable" | "unreadable";
  readonly problem?: Problem;
  readonly ttl?: number | null;
}

/** One lock on one master, interpreted by its convention. */
export interface Observation {
  readonly master: string;
  /** milliseconds since 1970 by the local clock, and the max error of that time */
  readonly at: number;
  readonly spread: number;
  readonly reading: InterpretedLock | Unread;
  /** how far the master's clock is ahead of the local one, in milliseconds */
  readonly clockOffset?: number;
  readonly age?: EntryAge;
}

/** The entries of one lock at one master, in the order of its convention's reads; absent where it did not answer. */
export interface Entries {
  readonly entries: readonly Entry[];
  readonly subscribers: readonly (number | null)[];
  readonly age?: EntryAge;
}

export function observe(
  by: Convention,
  name: string,
  master: MasterSample,
  found: Entries | undefined,
  decoded?: ReadContext["decoded"],
): Observation {
  const { id, problem } = master;
  const [at, around] = [readAt(master), spread(master)];
  if (!found)
    return { master: id, at, spread: around, reading: { state: "unreachable", ...(problem ? { problem } : {}) } };
  const now = timeAt(master);
  const reading = by.read(name, found.entries, { subscribers: found.subscribers, now, decoded });
  const failed = found.entries.find((entry) => entry.type === "failed");
  // A partial read can prove that the lock is held. If it says "free" or "no lock", the rest might say otherwise.
  if (failed && (reading.state !== "held" || found.entries[0] === failed)) {
    return {
      master: id,
      at,
      spread: around,
      reading: { state: "unreadable", problem: failed.problem, ttl: failed.ttl },
    };
  }
  return { master: id, at, spread: around, reading, clockOffset: now - at, age: found.age };
}

export const heldIn = ({ reading }: Observation): HeldLock | undefined =>
  reading.state === "held" ? reading : undefined;

export function toVote({ reading }: Observation): Vote {
  if (reading.state === "held") return { is: "held", token: reading.token, ttl: reading.ttl };
  return { is: reading.state === "unreachable" || reading.state === "unreadable" ? "unreachable" : "none" };
}

export function atMaster({ master, reading }: Observation, clients: readonly LockClient[]): LockAtMaster {
  switch (reading.state) {
    case "held":
      return {
        master,
        state: "held",
        holders: reading.holders.map((one) => withClient(one, clients)),
        ttlMs: reading.ttl,
      };
    case "free":
    case "notLockShaped":
      return { master, state: reading.state, holders: [] };
    default:
      return {
        master,
        state: reading.state,
        holders: [],
        ...(reading.ttl === undefined ? {} : { ttlMs: reading.ttl }),
        ...(reading.problem ? { problem: reading.problem } : {}),
      };
  }
}

/** Adds the holder's client connection, if exactly one client's name contains the holder's id, or its host and pid. */
export function withClient(holder: Holder, clients: readonly LockClient[]): Holder {
  if (!clients.length) return holder;
  const part = (wanted: string) => holder.parts.find((one) => one.part === wanted)?.value;
  const ids = [holder.id, part("uuid"), part("owner")].map(String).filter((id) => id.length >= 8 && id !== "undefined");
  const [host, pid] = [part("host"), part("pid")];
  const mine = clients.filter(({ name = "" }) => {
    if (ids.some((id) => name.includes(id))) return true;
    if (host === undefined || pid === undefined) return false;
    return name.includes(`${host}`) && new RegExp(`(?<!\\d)${Number(pid)}(?!\\d)`).test(name);
  });
  return mine.length === 1 && mine[0] ? { ...holder, client: mine[0] } : holder;
}

/**
 * A master's status, with its clock's offset from the local one. Its clock was read between the request and the
 * response.
 */
export function masterStatus(sample: MasterSample): MasterStatus {
  const { id, problem, clock, clockBetween: [sent, received] = [sample.sentAt, sample.receivedAt] } = sample;
  return {
    id,
    ...(problem ? { problem } : {}),
    ...(clock === undefined
      ? {}
      : { clock: { offset: clock - (sent + received) / 2, error: Math.max(1, (received - sent) / 2) } }),
  };
}

/** The master's time when its entries were read; the local time if it reports none. */
function timeAt(sample: MasterSample): number {
  const { clock } = masterStatus(sample);
  return readAt(sample) + (clock?.offset ?? 0);
}

/** When the entries were read, by the local clock. `spread` is the max error of that time and of an expiry, to either side. */
const readAt = ({ sentAt, receivedAt }: MasterSample): number => (sentAt + receivedAt) / 2;
const spread = ({ sentAt, receivedAt, ttlUnit = 0 }: MasterSample): number =>
  Math.max(1, (receivedAt - sentAt + ttlUnit) / 2);

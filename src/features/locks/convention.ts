import { shown } from "../../core/bytes";
import type { Guard, WakeSignal } from "../../core/contract/lock-actions";
import type { Entry, EntryRead } from "../../core/contract/locks";
import { type Text, text } from "../../core/text";
import type { Confidence, Holder, HolderPart, Waiters } from "./snapshot";

/**
 * How one lock library keeps its locks: in which entries, how they are recognized, and what they mean. Its methods are
 * pure, and never throw, whatever the bytes. Names are binary text (see `binary`).
 */
export interface Convention {
  readonly id: string;
  readonly title: Text;
  /** Whether the same lock may be on several masters, of which a quorum decides. */
  readonly quorum?: boolean;
  /** Whether the library's locks are held long by design, as in a leader election. */
  readonly isHeldLong?: boolean;
  /**
   * Marks a library that releases its locks itself, so that a program cannot forget to. `hasUsualName` recognizes these
   * locks where values are not read.
   */
  readonly releasedByLibrary?: { hasUsualName(name: string): boolean };
  /** Whether the library makes a new random token for each hold. */
  readonly hasTokenPerHold?: boolean;
  /** Whether a program stores a value of its own choice, which may have to be decoded. */
  readonly isPlain?: boolean;
  /**
   * The command that acquires the library's locks, if a recording cannot follow them. `recording/steps/` has the
   * commands that it can follow.
   */
  readonly unrecordedCommand?: string;
  /**
   * The name of the lock that an entry belongs to, if the entry's name alone tells it; otherwise undefined.
   * `{app}:timeout` belongs to `app`.
   */
  parseLockName?(name: string): string | undefined;
  /** The entries to read for a lock of this convention, the decisive one first. */
  reads(name: string): Reads;
  /**
   * Recognizes a lock of this library by its entries, which are in the order of `reads`. Those that were not read yet
   * are "none". Returns undefined if the library does not write such entries.
   */
  recognise(name: string, entries: readonly Entry[]): Recognised | undefined;
  /** Lists the locks that the active jobs of a job queue should hold. */
  expects?(name: string, entries: readonly Entry[]): readonly JobLock[];
  /** Interprets the entries, which are in the order of `reads`. */
  read(name: string, entries: readonly Entry[], around: ReadContext): InterpretedLock;
}

export interface JobLock {
  readonly name: string;
  /**
   * Whether the library takes the lock in the same step that makes the job active, so that its absence means a stalled
   * job.
   */
  readonly isRequired: boolean;
}

export interface Reads {
  readonly entries: readonly (Omit<EntryRead, "key"> & { readonly key: string })[];
  readonly channels?: readonly string[];
}

export interface Recognised {
  /** How certain the convention is. Only the profile or a program can establish "pattern". */
  readonly confidence: Exclude<Confidence, "pattern">;
  /** The reason as a sentence: "The value is 32 hexadecimal digits, as node-redlock writes it." */
  readonly how: Text;
}

export interface ReadContext {
  /** The number of subscribers of each channel in `reads`. The list is empty if they were not counted. */
  readonly subscribers: readonly (number | null)[];
  /** The time of the read in milliseconds since 1970, by the master's clock or else by the local one. */
  readonly now: number;
  /** The decoded values of plain locks, by the stored value in binary text. */
  readonly decoded?: ReadonlyMap<string, string | undefined>;
}

/** The state of one lock on one master, interpreted from its entries. */
export type InterpretedLock =
  /** Nobody holds the lock. `why` explains that if an entry exists nevertheless. */
  | { readonly state: "free"; readonly why?: Text }
  /** The name holds something that is not a lock of this convention. */
  | { readonly state: "notLockShaped"; readonly why: Text }
  | HeldLock;

export interface HeldLock {
  readonly state: "held";
  /** A more exact title than the convention's, if the side entries show a fair or fenced lock, for example. */
  readonly title?: Text;
  /** The holders. The list is empty only if there is nothing but a waiting writer. */
  readonly holders: readonly Holder[];
  /** The holders in binary text. Two masters must agree on this, and a release compares it. */
  readonly token: string;
  /** The time to live in milliseconds, or null if the lock never expires. */
  readonly ttl: number | null;
  /** Whether this lock is held long by design, even if others of its convention are not. */
  readonly isHeldLong?: boolean;
  /** Whether the next hold may write the same value, so that it cannot be told from a renewal. */
  readonly isReusable?: boolean;
  /** Whether the library sets no time to live and cleans up by itself. Such a lock does not count as leaked. */
  readonly endless?: boolean;
  /** Whether the lock has no time to live because it ends with its holder's session, as in ZooKeeper. */
  readonly endsWithSession?: boolean;
  /** Whether the library shortens the time to live when the work is done. */
  readonly cools?: boolean;
  /**
   * The part of the value that stays if the library rewrites it when the work is done. By default, the whole value
   * stays.
   */
  readonly origin?: string;
  readonly acquiredCount?: number;
  readonly fencing?: string;
  readonly waiters: Waiters;
  /** Further facts about the lock that a person can check. */
  readonly facts: readonly Text[];
  /**
   * The quorum among the entries of one server, as rueidislock uses it. `have` counts those with the token, and `of`
   * counts all.
   */
  readonly entries?: { readonly have: number; readonly of: number; readonly others: number };
  /** How to release and extend the lock safely. It is absent if that is not possible from outside. */
  readonly act?: {
    readonly guard: Guard;
    readonly remove?: readonly string[];
    readonly wake?: readonly WakeSignal[];
    /** The entries that are extended together with the lock. */
    readonly also?: readonly string[];
  };
}

/**
 * Converts a name or value to binary text, which has one character for each byte. Nothing is lost, ASCII patterns work
 * on it, and it can be the key of a map.
 */
export const binary = (bytes: Uint8Array): string =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString("latin1");

export const bytesOfBinary = (text: string): Uint8Array => new Uint8Array(Buffer.from(text, "latin1"));

/** Redis' hash tag, as Redisson adds it: `prefix:{name}`, or `prefix:name` where the name has a brace of its own. */
export const prefixed = (prefix: string, name: string): string =>
  name.includes("{") ? `${prefix}:${name}` : `${prefix}:{${name}}`;

export const suffixed = (name: string, suffix: string): string =>
  name.includes("{") ? `${name}:${suffix}` : `{${name}}:${suffix}`;

export type HashEntry = Extract<Entry, { type: "hash" }>;

/** The value of a string that was read whole, as binary text. */
export function wholeString(entry: Entry | undefined): string | undefined {
  return entry?.type === "string" && entry.value.length === entry.length ? binary(entry.value) : undefined;
}

/** The value of a counter in decimal digits, or undefined if the entry holds no such number. */
export function decimal(entry: Entry | undefined): string | undefined {
  const value = wholeString(entry);
  return value !== undefined && /^-?\d{1,19}$/.test(value) ? value : undefined;
}

/** Formats binary text as one short line. It uses hexadecimal digits unless the bytes are printable UTF-8. */
export function shownToken(value: string): string {
  if (/^[ -~]{0,200}$/.test(value)) return value;
  const bytes = Buffer.from(value, "latin1");
  const decoded = bytes.toString("utf8");
  const clean = !/[\p{Cc}\ufffd\u061c\u200b-\u200f\u2028-\u202e\u2060-\u2069\ufeff]/u.test(decoded);
  return shorten(clean ? decoded : bytes.toString("hex"));
}

/** Decoded text as one line that is safe to show. */
export const shownText = (content: string): string => shorten(shown(content));

const shorten = (line: string): string =>
  line.length > 200 ? `${Array.from(line.slice(0, 201)).slice(0, 199).join("")}…` : line;

/** Says that a lock is recognized with certainty. The arguments are those of `text`. */
export const shape = (how: string, ...args: readonly string[]): Recognised => {
  return { confidence: "shape", how: text(how, ...args) };
};

/** Says that a lock is recognized, but that other things look the same. */
export const guess = (how: string, ...args: readonly string[]): Recognised => {
  return { confidence: "guess", how: text(how, ...args) };
};

export const holder = (value: string, parts: readonly HolderPart[] = [], more: Partial<Holder> = {}): Holder => ({
  id: shownToken(value),
  parts,
  ...more,
});

/** One token for several holders, which does not depend on their order. */
export const combinedToken = (holders: readonly Holder[]): string =>
  holders
    .map(({ id }) => id)
    .sort()
    .join(" ");

export const FREE: InterpretedLock = { state: "free" };

/** The result for an empty queue, whose node stays when nobody is in it. */
export const QUEUE_EMPTY: InterpretedLock = {
  state: "free",
  why: text("Its queue is empty: the next client to request the lock acquires it."),
};

export const notShaped = (why: Text): InterpretedLock => ({ state: "notLockShaped", why });

/** Says what a key holds that should be a lock but is not. */
export function describeOtherValue(entry: Entry): Text {
  switch (entry.type) {
    case "other":
      return text("It holds a value of type {0}.", entry.is);
    case "string":
      return text("It holds a string of {0} bytes.", entry.length);
    case "hash":
      return text("It holds a hash with {0} fields.", entry.length);
    case "children":
      return text("Its children are not a lock queue.");
    default:
      return text("It holds a value of type {0}.", TYPES[entry.type]);
  }
}

const TYPES = { none: "none", list: "list", set: "set", sortedSet: "zset", failed: "?" } as const;

/** A lock that is one string: its value is the token, compared to release it. */
function heldString(name: string, entry: Entry | undefined, parts: readonly HolderPart[] = []): HeldLock | undefined {
  if (entry?.type !== "string") return undefined;
  const value = binary(entry.value);
  const complete = entry.value.length === entry.length;
  return {
    state: "held",
    holders: [holder(value, parts)],
    token: value,
    ttl: entry.ttl,
    waiters: "unknown",
    facts: NO_FACTS,
    act: complete ? new StringAct(name, value) : undefined,
  };
}

/**
 * The `act` of a string lock. It builds its guard on access, which is rare, since there may be ten thousand locks on
 * five masters.
 */
class StringAct {
  constructor(
    private readonly name: string,
    private readonly value: string,
  ) {}

  get guard(): Guard {
    return stringGuard(this.name, this.value);
  }
}

const NO_FACTS: readonly Text[] = [];

export const stringGuard = (key: string, value: string): Guard => ({
  as: "string",
  key: bytesOfBinary(key),
  value: bytesOfBinary(value),
});

export const hashGuard = (key: string, entry: HashEntry): Guard => ({
  as: "hash",
  key: bytesOfBinary(key),
  fields: entry.fields,
});

/** Reads a string lock, or says what its key holds instead. */
export function readString(
  name: string,
  entry: Entry | undefined,
  parts?: (value: string) => readonly HolderPart[],
): InterpretedLock {
  if (!entry || entry.type === "none") return FREE;
  if (entry.type === "children" && !entry.children.some(mayBlock)) return QUEUE_EMPTY;
  const held = heldString(name, entry, entry.type === "string" ? parts?.(binary(entry.value)) : undefined);
  return held ?? notShaped(describeOtherValue(entry));
}

/** Whether a znode may stand in a lock's queue. A folder of locks, or a service's registration, blocks nobody. */
const mayBlock = ({ name, session }: { readonly name: Uint8Array; readonly session?: string }): boolean =>
  (session === undefined ? /(?:lock|latch|lease)\D*\d{10}$/i : /\d{10}$/).test(binary(name));

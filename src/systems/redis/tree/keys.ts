import { type Address, child } from "../../../core/address";
import { clip, shown } from "../../../core/bytes";
import type { CollectionType } from "../../../core/contract/entries";
import type { Node } from "../../../core/contract/system";
import { type Failure, isFailure } from "../../../core/failure";
import { count, expiry, size, type Text, text, verbatim } from "../../../core/text";
import { ttlText } from "../../kit/keys/ttl";
import { GONE, javaNameLength, LONG_NAME, labelBelow } from "../../kit/names/name-tree";
import type { LongNamed } from "../../kit/names/scanner";
import { aboutKey, type Command, fullName } from "../allowed";
import type { KeyAccess, KeyCommand } from "../client/deployment";
import { isKeyDenied, isLost, Permissions, refusalText } from "../client/refusals";
import { bigIn, numberIn, type Reply, textIn } from "../client/replies";

/** Information about a key. Values that are denied or were not requested are undefined. */
export interface KeySummary {
  /** as returned by TYPE: "string", "hash", …; "none" if the key does not exist */
  readonly type?: string;
  /** milliseconds; -1: never expires */
  readonly ttl?: number;
  /** size in the server's memory in bytes */
  readonly memory?: bigint;
  readonly encoding?: string;
  /** seconds since the last use, or the frequency of use (up to 255) */
  readonly idle?: number;
  readonly frequency?: number;
  /** true if the key is outside the user's ACL patterns */
  readonly denied?: boolean;
  /** why requested values are undefined */
  readonly failures?: ReadonlyMap<KeyProperty, Failure>;
}

export type KeyProperty = Exclude<keyof KeySummary, "denied" | "failures">;

/** None of these commands counts as a use of the key. MEMORY USAGE samples at most five members. */
const QUESTIONS: Readonly<Record<KeyProperty, Command>> = {
  type: ["TYPE"],
  ttl: ["PTTL"],
  memory: ["MEMORY", "USAGE"],
  encoding: ["OBJECT", "ENCODING"],
  idle: ["OBJECT", "IDLETIME"],
  frequency: ["OBJECT", "FREQ"],
};

export const whyUnknown = (property: KeyProperty, failure: Failure): Text =>
  refusalText(fullName(QUESTIONS[property]), failure);

/** Reads information about keys without using them. */
export class KeySummaries {
  private permissions = new Permissions();

  /** Tries refused commands again, since permissions can change. */
  forgetRefusals(): void {
    this.permissions = new Permissions();
  }

  /** Reads all keys in one batch. If a server does not answer, its keys have the failure in place of a summary. */
  async read(
    access: KeyAccess,
    db: number,
    keys: readonly Buffer[],
    wanted: readonly KeyProperty[],
    signal: AbortSignal,
  ): Promise<readonly (KeySummary | Failure)[]> {
    const { permissions } = this;
    const asked = wanted.filter((name) => permissions.may(name));
    const commands = keys.flatMap((key) =>
      asked.map((name): KeyCommand => ({ key, command: aboutKey(key, QUESTIONS[name]) })),
    );
    const outcomes = await access.batch(db, commands, signal);
    return keys.map((_, row) => {
      const replies = outcomes.slice(row * asked.length, (row + 1) * asked.length);
      const errors = replies.filter(isFailure);
      const unanswered = errors.find(isLost);
      if (unanswered) return unanswered;
      if (errors.length === replies.length && errors.some(isKeyDenied)) return { denied: true };
      let failures: Map<KeyProperty, Failure> | undefined;
      const learn = <T>(name: KeyProperty, read: (reply: Reply) => T) => {
        if (!wanted.includes(name)) return undefined;
        const outcome = asked.includes(name) ? replies[asked.indexOf(name)] : permissions.refusal(name);
        if (isFailure(outcome)) failures = (failures ?? new Map()).set(name, outcome);
        return permissions.learn(name, outcome, read);
      };
      const ttl = learn("ttl", numberIn);
      return {
        type: ttl === -2 ? "none" : learn("type", textIn),
        ttl,
        memory: learn("memory", orNothing(bigIn)),
        encoding: learn("encoding", orNothing(textIn)),
        idle: learn("idle", orNothing(numberIn)),
        frequency: learn("frequency", orNothing(numberIn)),
        failures,
      };
    });
  }
}

/** A key that no longer exists has an answer without a value. */
const orNothing =
  <T>(read: (reply: Reply) => T) =>
  (reply: Reply): T | undefined =>
    reply === null ? undefined : read(reply);

/** @param above number of bytes of the name that the parent row already shows */
export function keyNode(database: Address, key: Uint8Array, above: number, look: KeySummary): Node {
  const gone = look.type === "none";
  // Deeper in the tree, the parent row already says so.
  const notes = above === 0 && javaNameLength(key) !== undefined ? [text("Java name")] : [];
  const style = TYPES[look.type ?? ""];
  return {
    address: child(database, key),
    kind: "redis.key",
    ...labelBelow(key, above),
    detail: [...(gone ? [GONE] : formatDetail(look)), ...notes],
    ...(gone || look.denied ? {} : { displayDetail: [...formatRow(look), ...notes] }),
    icon: gone ? "circle-slash" : (style?.icon ?? "symbol-key"),
    ...(style && { iconColor: style.color }),
    ...(gone || look.denied ? { tone: "muted" as const } : {}),
    expandable: false,
    readable: !gone,
    hasBytes: look.type === "string",
    ...(isCollection(look.type) ? collectionMarks(look) : {}),
    ...(gone ? {} : { copyable: true }),
    role: look.type === undefined || gone ? text("key") : verbatim(shown(look.type)),
  };
}

/** A smaller collection fits in one document, where it can be edited as a whole. */
const MAX_DOCUMENT_MEMORY = 32 * 1024;

const collectionMarks = ({ type, memory = 0n }: KeySummary): Partial<Node> => ({
  offers: type === "stream" ? ["entries", "lag", "search"] : ["entries", "search"],
  ...(type === "stream" || memory > MAX_DOCUMENT_MEMORY ? { opensEntries: true } : {}),
});

const COLLECTION_TYPES: readonly CollectionType[] = ["hash", "list", "set", "zset", "stream"];

export const isCollection = (type: string | undefined): type is CollectionType =>
  COLLECTION_TYPES.some((known) => known === type);

/** The row for keys with truncated names, which are too long for a row and for the address of a document. */
export function longNamesNode(
  database: Address,
  beginning: Uint8Array,
  above: number,
  { keys, longest }: LongNamed = { keys: 1, longest: beginning.length },
): Node {
  return {
    address: child(database, beginning),
    kind: "redis.longNames",
    label: clip(shown(beginning.subarray(above)), 100),
    detail: [
      keys === 1
        ? text("name of {0}", size(longest))
        : text("{0} keys with names of up to {1}", count(keys), size(longest)),
    ],
    icon: "symbol-key",
    tone: "muted",
    expandable: false,
    readable: false,
    role: text("key"),
  };
}

export const longNamesText = (): Text =>
  text("Names of {0} or more are truncated, and their keys cannot be opened here.", size(LONG_NAME));

function formatDetail({ type, ttl, memory, denied }: KeySummary): readonly Text[] {
  if (denied) return [text("access denied")];
  const parts: Text[] = [];
  if (ttl !== undefined) parts.push(ttlText(ttl));
  if (memory !== undefined) parts.push(size(memory));
  if (type !== undefined) parts.push(verbatim(shown(type)));
  return parts;
}

/** The detail in a tree: the TTL counts down, and only a type without an icon is named. */
function formatRow({ type, ttl, memory }: KeySummary): readonly Text[] {
  const rest = formatDetail({ memory, type: TYPES[type ?? ""] ? undefined : type });
  return ttl === undefined ? rest : [ttl < 0 ? ttlText(ttl) : expiry(Date.now() + ttl), ...rest];
}

interface KeyType {
  readonly icon: string;
  /** a theme color, but not the red and yellow of errors and warnings */
  readonly color: string;
  /** the command that returns the length */
  readonly length?: string;
}

/** By the type names that TYPE returns. */
export const TYPES: Readonly<Record<string, KeyType>> = {
  string: { icon: "symbol-string", color: "charts.blue", length: "STRLEN" },
  hash: { icon: "symbol-object", color: "charts.purple", length: "HLEN" },
  list: { icon: "list-ordered", color: "charts.green", length: "LLEN" },
  set: { icon: "symbol-enum", color: "symbolIcon.enumeratorForeground", length: "SCARD" },
  zset: { icon: "graph", color: "terminal.ansiCyan", length: "ZCARD" },
  stream: { icon: "pulse", color: "terminal.ansiMagenta", length: "XLEN" },
  "ReJSON-RL": { icon: "json", color: "debugTokenExpression.string" },
  vectorset: { icon: "symbol-array", color: "debugTokenExpression.number" },
};

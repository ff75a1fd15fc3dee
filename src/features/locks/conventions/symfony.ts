import type { Entry } from "../../../core/contract/locks";
import { verbatim } from "../../../core/text";
import {
  binary,
  type Convention,
  combinedToken,
  describeOtherValue,
  FREE,
  guess,
  holder,
  notShaped,
  shape,
} from "../convention";

/** The member that makes a lock exclusive. */
const WRITE = "__write__";
/** 32 random bytes in Base64 */
const TOKEN = /^[A-Za-z\d+/]{43}=$/;

/** The members with the ends of their holds. Undefined unless all are Symfony's. */
function parseMembers(entry: Entry | undefined): readonly (readonly [member: string, until: number])[] | undefined {
  if (entry?.type !== "sortedSet") return undefined;
  const members = entry.members.map(([member, until]) => [binary(member), until] as const);
  return members.every(([member]) => member === WRITE || TOKEN.test(member)) ? members : undefined;
}

/**
 * The `RedisStore` of Symfony Lock since 5.2: a sorted set of tokens, whose scores are the ends of their holds. Each
 * script first drops the members that have ended, and the key expires with the last one.
 */
export const symfony: Convention = {
  id: "symfony",
  title: verbatim("Symfony Lock"),
  unrecordedCommand: "ZADD",
  reads: (name) => ({ entries: [{ key: name, as: "sortedSet" }] }),
  recognise(_, [entry]) {
    const members = parseMembers(entry);
    // A set of sessions has such tokens too, but without this member.
    if (!members?.some(([member]) => member !== WRITE) || entry?.type !== "sortedSet" || entry.ttl === null)
      return undefined;
    return members.some(([member]) => member === WRITE)
      ? shape("It is a sorted set of a token and __write__, as written by {0}.", "Symfony Lock")
      : guess("It is a sorted set of 32-byte tokens, as the readers of {0} write it.", "Symfony Lock");
  },
  read(_, [entry], { now }) {
    if (!entry || entry.type === "none") return FREE;
    const members = parseMembers(entry)?.filter(([, until]) => until > now);
    if (!members || entry.type !== "sortedSet") return notShaped(describeOtherValue(entry));
    const isExclusive = members.some(([member]) => member === WRITE);
    const holders = members
      .filter(([member]) => member !== WRITE)
      .map(([token, until]) =>
        holder(token, [{ part: "token", value: token }], isExclusive ? {} : { mode: "read", until }),
      );
    if (!holders.length) return FREE;
    return { state: "held", holders, token: combinedToken(holders), ttl: entry.ttl, waiters: "unknown", facts: [] };
  },
};

import { clip, shown } from "../../../../core/bytes";
import { countBy, largestGroup } from "../../../../core/collections/group-by";
import type { ItemState } from "../../../../core/contract/changes";
import { classifyName, holdsRetries, type NameEvidence } from "../../../../core/frameworks/dead-letters";
import { namesException } from "../../../../core/frameworks/stack-traces";
import { count, joinSentences, text } from "../../../../core/text";
import type { Decoded } from "../../../../core/values/decoded";
import { decodedJson } from "../../../../core/values/decoded-json";
import type { Change } from "../../change";
import type { Finding } from "../../finding";
import { formatName, toPattern } from "../../names";
import { countArrivals, countGrowth, readCounters } from "../../queue-counters";
import { buildFinding, type Culprits } from "../evidence";
import type { StoredError } from "./stored-error";

/** The types that hold messages. A hash or a set under such a name may be statistics or an index. */
const MESSAGE_TYPES: ReadonlySet<string | undefined> = new Set(["record", "list", "stream", "document", "queue"]);
const MAX_ERROR_LENGTH = 240;

export const formatError = (error: string): string => shown(clip(error, MAX_ERROR_LENGTH));

/** The less the name of its place says, the more a new entry itself must show that it is failed work. */
export function isDeadLetter(name: NameEvidence | undefined, type: string | undefined, stored: StoredError): boolean {
  const { error, isReason, isEnvelope = false, isDiverted = false } = stored;
  if (isDiverted || !name) return isDiverted;
  if (name === "certain" && MESSAGE_TYPES.has(type)) return true;
  if (error === undefined) return false;
  if (namesException(error)) return true;
  if (name === "possible") return isEnvelope && !isReason;
  // A code such as `insufficient_funds` is a result that the program has foreseen.
  return isReason ? name === "certain" || stored.hasOrigin === true : isEnvelope || !/^[\w.-]+$/.test(error);
}

/** The number of messages that a dead-letter queue has received; 0 for any other change. */
export function countDeadMessages({ name, before, after }: Change): number {
  if (after?.type !== "queue" || !after.value || (before && !before.value) || holdsRetries(name.path)) return 0;
  const evidence = classifyName(name);
  const [arrived, published] = [countArrivals({ before, after }), countGrowth({ before, after }, "published")];
  if (evidence === "certain") return Math.max(arrived, published);
  // What the server itself moves into a queue does not count as published.
  const isTarget =
    after.deadLettersFrom?.length || (evidence === "likely" && readCounters(after).published !== undefined);
  return isTarget ? Math.max(0, arrived - published) : 0;
}

/** The number of dead letters in a change whose entries were not read: NaN for some, undefined if that is unknown. */
export function countUnread(change: Change, evidence: NameEvidence | undefined): number | undefined {
  const { name, before, after } = change;
  if (after?.type === "queue") return countDeadMessages(change);
  if (!after || !isDeadLetter(evidence, after.type, {})) return undefined;
  if (name.member !== undefined) return 1;
  // The size of a stream includes its consumer groups, which grow when it is only read.
  const measure = ({ type, value, size }: ItemState) =>
    value?.length ?? (type === "list" ? size : undefined) ?? Number.NaN;
  return measure(after) > (before ? measure(before) : 0) ? Number.NaN : undefined;
}

/** The entries that a collection has gained; any other value is one entry. */
export function listNewEntries(
  type: string | undefined,
  before: Decoded | undefined,
  after: Decoded,
): readonly Decoded[] {
  const toEntries = (value: Decoded): readonly Decoded[] => {
    if (Array.isArray(value)) return value;
    const fields = type === "hash" && value instanceof Map ? [...value.values()] : [];
    return fields.length && fields.every((field) => field instanceof Map) ? fields : [value];
  };
  if (before === undefined) return toEntries(after);
  const old = countBy(toEntries(before), (entry) => [decodedJson(entry)]);
  const entries = toEntries(after);
  const isOld = entries.map((entry) => {
    const json = decodedJson(entry);
    const copies = old.get(json) ?? 0;
    old.set(json, copies - 1);
    return copies > 0;
  });
  // Only the end of a long stream is kept, so a deletion reveals older entries.
  return type === "stream" ? entries.slice(isOld.lastIndexOf(true) + 1) : entries.filter((_, at) => !isOld[at]);
}

/** @param total NaN if the letters could not be counted */
export function reportDeadLetters(changes: Culprits, total: number, errors: readonly string[]): Finding {
  const [{ name, after, record }] = changes;
  const place = formatName(changes.every((one) => one.name.path === name.path) ? name.path : toPattern(name));
  const [error] = largestGroup(errors, (one) => one);
  const sources = after?.deadLettersFrom?.join(", ");
  const sentences = [
    Number.isNaN(total)
      ? text("{0} has new dead letters.", place)
      : total === 1
        ? text("{0} has a new dead letter.", place)
        : text("{0} has {1} new dead letters.", place, count(total)),
  ];
  if (sources) sentences.push(text("It gets the rejected messages of {0}.", formatName(sources)));
  if (error !== undefined) {
    const isOnly = errors.length === total && errors.every((one) => one === error);
    sentences.push(
      isOnly ? text("Error: {0}", formatError(error)) : text("One of the errors: {0}", formatError(error)),
    );
  }
  const finding = buildFinding("dead-letter", sentences.reduce(joinSentences), changes);
  return record ? finding : { ...finding, symptom: { isStored: true } };
}

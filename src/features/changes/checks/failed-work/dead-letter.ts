import { getOrCreate } from "../../../../core/collections/group-by";
import type { DocumentPart } from "../../../../core/contract/document";
import { gap } from "../../../../core/coverage";
import { inSlices, TimeSlice } from "../../../../core/deadline";
import { classifyName, holdsRetries, type NameEvidence } from "../../../../core/frameworks/dead-letters";
import { text } from "../../../../core/text";
import type { Decoded } from "../../../../core/values/decoded";
import { type Change, cacheByTopic } from "../../change";
import type { Finding } from "../../finding";
import type { ChangesHost } from "../../host";
import type { PlaceMark } from "../../marks/place-mark";
import { isKey } from "../../names";
import { countWaiting } from "../../queue-counters";
import { hasAny, toSiblingKey } from "../../rules/evidence";
import { countUnread, isDeadLetter, listNewEntries, reportDeadLetters } from "../../rules/failed-work/dead-letter";
import { findHeaderError, findStoredError, type StoredError } from "../../rules/failed-work/stored-error";
import type { Check, CheckResult, Recheck } from "../check";

/** Number of values that are read in one topic, collection or key pattern, and in one place. */
const MAX_PLACE_READS = 200;
const MAX_READS = 5_000;
/** A dead-letter topic has nothing else, so its first records tell it from an ordinary one. */
const PROBED_RECORDS = 3;

const NOT_READ = text("Some values that may be dead letters were not read, or only in part.");

export const deadLetter: Check = {
  start:
    (host, mark) =>
    ({ changes, signal }) =>
      new LetterReader(host, mark, signal).check(changes),
};

/** Dead letters are there until their key, documents or messages are removed. */
export const recheckDeadLetters: Recheck = (_, { items }) =>
  items.some(({ after }) => after && (after.type !== "queue" || countWaiting(after) > 0));

interface Place {
  readonly evidence: NameEvidence | undefined;
  readonly changes: Change[];
}

const holdsMessages = ({ name, record, after }: Change): boolean =>
  after !== undefined &&
  after.type !== "partition" &&
  (record !== undefined ||
    name.member !== undefined ||
    isKey(name) ||
    after.type === "queue" ||
    after.type === "list" ||
    after.type === "stream");

/** The changes that may be dead letters, by topic, collection, queue or key pattern. */
function* listPlaces(changes: readonly Change[]): Generator<void, Iterable<Place>> {
  const places = new Map<string, Place>();
  const findPlace = cacheByTopic((change) => {
    const { name, record, kind, after } = change;
    const evidence = classifyName(name);
    const isCandidate = evidence || after?.type === "queue" || (record && !holdsRetries(name.path));
    // A changed document is an old letter.
    if (!isCandidate || !holdsMessages(change) || (kind !== "added" && name.member !== undefined)) return undefined;
    return getOrCreate(places, toSiblingKey(name), () => ({ evidence, changes: [] }));
  });
  for (const [at, change] of changes.entries()) {
    if (at % 500 === 0) yield;
    if (!change.record?.isTombstone && !change.record?.isUncommitted) findPlace(change)?.changes.push(change);
  }
  return places.values();
}

class LetterReader {
  private readonly slice = new TimeSlice();
  private reads = 0;
  private unread = 0;

  constructor(
    private readonly host: ChangesHost,
    private readonly mark: PlaceMark,
    private readonly signal: AbortSignal,
  ) {}

  async check(changes: readonly Change[]): Promise<CheckResult> {
    const findings: Finding[] = [];
    for (const place of await inSlices(listPlaces(changes), this.signal)) {
      const finding = await this.checkPlace(place);
      if (finding) findings.push(finding);
    }
    const gaps = this.unread ? [gap(NOT_READ, { count: this.unread, unit: "items" })] : [];
    return {
      findings,
      gaps,
      applied: changes.some((change) => change.kind !== "deleted" && holdsMessages(change)) ? undefined : [],
    };
  }

  private async checkPlace({ evidence, changes }: Place): Promise<Finding | undefined> {
    const culprits: Change[] = [];
    const errors: string[] = [];
    let [total, unread] = [0, 0];
    for (const [at, change] of changes.entries()) {
      if (this.slice.isOver) await this.slice.next(this.signal);
      const type = change.after?.type;
      if (!evidence && change.record && at === PROBED_RECORDS && !culprits.length) break;
      const mayRead = type !== "queue" && at < MAX_PLACE_READS && (!evidence || this.reads++ < MAX_READS);
      const entries = mayRead ? await this.readEntries(change, evidence) : undefined;
      const letters = entries?.filter((entry) => isDeadLetter(evidence, type, entry));
      const found = letters?.length ?? countUnread(change, evidence);
      for (const { error } of letters ?? []) if (error !== undefined) errors.push(error);
      if (found === undefined) unread++;
      else if (found !== 0) {
        total += found;
        culprits.push(change);
      }
    }
    this.unread += unread;
    return hasAny(culprits) ? reportDeadLetters(culprits, unread ? Number.NaN : total, errors) : undefined;
  }

  /** What each new entry of a change says about an error; undefined if the entries are unknown. */
  private async readEntries(change: Change, evidence?: NameEvidence): Promise<readonly StoredError[] | undefined> {
    const { mark, signal } = this;
    const after = await mark.readDocument(change, "after", signal);
    if (!after) return undefined;
    if (change.record) {
      const inHeaders = findHeaderError(change.name.path, after.source?.headers ?? []);
      return [inHeaders.error !== undefined || !evidence ? inHeaders : findStoredError(await this.decode(after))];
    }
    const before = await mark.readDocument(change, "before", signal);
    if ((change.before && !before) || before?.next !== undefined || after.next !== undefined) return undefined;
    const entries = listNewEntries(change.after?.type, before && (await this.decode(before)), await this.decode(after));
    return entries.map(findStoredError);
  }

  private async decode({ bytes, language, source }: DocumentPart): Promise<Decoded> {
    const { host, mark, signal } = this;
    const decoder = await host.getDecoder(mark.address, signal);
    // The rule for a key describes its members, not the JSON that was generated from them.
    return (await decoder.decode(bytes, (!language && source) || { name: "", role: "value" }, signal)).value;
  }
}

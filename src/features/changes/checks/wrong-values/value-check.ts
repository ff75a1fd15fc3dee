import { getOrCreate } from "../../../../core/collections/group-by";
import type { Gap } from "../../../../core/contract/coverage";
import { mergeGaps, placeGap } from "../../../../core/coverage";
import { inSlices, TimeSlice } from "../../../../core/deadline";
import { formatReason, isFailure, orFailure } from "../../../../core/failure";
import { count, type Text, text } from "../../../../core/text";
import { type Change, cacheByTopic } from "../../change";
import { isRewritten } from "../../compare";
import type { Finding, FindingItem, RuleId } from "../../finding";
import { getOpenFindings } from "../../history/open-findings";
import { LogMark } from "../../marks/log-mark";
import type { PlaceMark } from "../../marks/place-mark";
import { toPattern } from "../../names";
import { BatchJudge, mixBlocks } from "../../rules/wrong-values/batches";
import { findChangedItemType } from "../../rules/wrong-values/changed-item-type";
import type { FlatValue } from "../../rules/wrong-values/flat-value";
import { findFaults, type Reported, toFindings } from "../../rules/wrong-values/judge-values";
import { findMissingNames } from "../../rules/wrong-values/missing-name";
import { type Fault, mayRepeat, type RunTime } from "../../rules/wrong-values/siblings";
import { findWrongTtls } from "../../rules/wrong-values/wrong-ttl";
import type { Check, CheckResult } from "../check";
import { checkFormats } from "../undecodable";
import { groupSiblings, type SiblingGroup } from "./sibling-groups";
import { createValueReader, MAX_BATCH_CELLS, MAX_BATCH_VALUES, MAX_OLDER, type ValueReader } from "./value-reader";

const MAX_SAMPLED_TOPICS = 50;
const TOO_MANY_TOPICS = text(
  "New records are compared with older ones in at most {0} topics.",
  count(MAX_SAMPLED_TOPICS),
);

const TOO_MANY_REPEATS = text("Too many values look alike to compare them all.");

export const wrongValues: Check = {
  start(host, mark) {
    const store = getOpenFindings(host);
    const earlier = store.list([store.locate(mark.address)]).flat();
    return async ({ changes, signal }) => {
      const run = { from: mark.takenAt, to: Date.now() };
      const formats = await checkFormats(host, mark, changes, signal);
      const names = await inSlices(findMissingNames(changes, mark.listMarked()), signal);
      const reported = { earlier, misnamed: toItems(names), malformed: toItems(formats.findings) };
      const check = new ValueCheck(mark, await createValueReader(host, mark, signal), run, reported, signal);
      const result = await check.judgeAll(changes);
      return { ...result, findings: [...names, ...result.findings] };
    };
  },
};

const toItems = (findings: readonly Finding[]) => new Set(findings.flatMap(({ items }) => items));

const toId = ({ address }: Pick<Change, "address">): string => address.path.join("/");

/** The streams `events:orders` and `events:users` have nothing in common. */
const toOwnPattern = ({ isMember, change }: FlatValue) => (isMember ? toPattern(change.name) : undefined);

class ValueCheck {
  private readonly findings: Finding[] = [];
  private readonly applied = new Set<RuleId>(["missing-value"]);
  private gaps: readonly Gap[] = [];
  private sampledTopics = 0;

  constructor(
    private readonly mark: PlaceMark,
    private readonly reader: ValueReader,
    private readonly run: RunTime,
    private readonly reported: Reported & { readonly malformed: ReadonlySet<FindingItem> },
    private readonly signal: AbortSignal,
  ) {}

  async judgeAll(changes: readonly Change[]): Promise<CheckResult> {
    const slice = new TimeSlice();
    for (const group of await inSlices(groupSiblings(changes, this.mark), this.signal)) {
      if (slice.isOver) await slice.next(this.signal);
      const retyped = findChangedItemType(group.changes, group.marked);
      if (retyped) await this.report(group.subject, [retyped]);
      for (const [type, own] of Map.groupBy(
        group.changes,
        cacheByTopic(({ after }) => after?.type ?? ""),
      )) {
        const typed = { ...group, changes: own, marked: group.marked.filter(({ state }) => state?.type === type) };
        await this.judgeExpiry(type, typed);
        await this.judgeValues(type, typed);
      }
    }
    return { findings: this.findings, applied: [...this.applied], gaps: this.gaps };
  }

  private async judgeExpiry(type: string, { subject, changes, marked }: SiblingGroup): Promise<void> {
    // A document expires by one of its dates, which is judged as a field.
    if (type === "document" || type === "record" || !changes.some(({ after }) => after?.expiresAt)) return;
    this.applied.add("wrong-unit");
    await this.report(
      subject,
      findWrongTtls(
        changes,
        marked.flatMap(({ state }) => state ?? []),
        this.run,
      ),
    );
  }

  private async judgeValues(type: string, group: SiblingGroup): Promise<void> {
    const changes = await inSlices(this.listRewritten(group), this.signal);
    const judges = new Map<string | undefined, BatchJudge>();
    let olderByPattern: ReadonlyMap<string | undefined, FlatValue[]> | undefined;
    const ordered = changes.length > MAX_BATCH_VALUES ? mixBlocks(changes) : changes;
    for await (const { written, older, skipped, isLast } of this.reader.readBatches(ordered)) {
      for (const [why, items] of skipped) this.addGap(group, why, items);
      if (!written.length) continue;
      const isOnly = isLast && !olderByPattern;
      olderByPattern ??= Map.groupBy(await this.addOlder(group, older), toOwnPattern);
      for (const [pattern, own] of Map.groupBy(written, toOwnPattern)) {
        const subject = pattern ?? group.subject;
        const isNamed = group.isNamed && pattern === undefined;
        const place = { subject, type, isNamed, run: this.run, older: olderByPattern.get(pattern) ?? [] };
        if (isOnly) await this.report(subject, findFaults({ ...place, written: own }));
        else await inSlices(getOrCreate(judges, pattern, () => new BatchJudge(place)).add(own), this.signal);
      }
      for (const rule of ["changed-shape", "wrong-unit", "undecodable"] as const) this.applied.add(rule);
      if (mayRepeat(type)) this.applied.add("duplicate-record");
    }
    await this.collectRepeats(group, changes, judges);
    for (const judge of judges.values()) await this.report(judge.subject, judge.listFaults(changes));
  }

  /** Reads the values again if some seem to be repeated, since their copies may have been in different batches. */
  private async collectRepeats(
    group: SiblingGroup,
    changes: readonly Change[],
    judges: ReadonlyMap<string | undefined, BatchJudge>,
  ): Promise<void> {
    if (![...judges.values()].some(({ repeats }) => repeats?.hasCandidates)) return;
    let cells = 0;
    for await (const { written } of this.reader.readBatches(changes, true)) {
      for (const [pattern, own] of Map.groupBy(written, toOwnPattern)) {
        const repeats = judges.get(pattern)?.repeats;
        if (repeats?.hasCandidates) cells += await inSlices(repeats.collect(own), this.signal);
      }
      if (cells > 2 * MAX_BATCH_CELLS) return this.addGap(group, TOO_MANY_REPEATS);
    }
  }

  /** @param previous the values that the run has replaced */
  private async addOlder(group: SiblingGroup, previous: readonly FlatValue[]): Promise<FlatValue[]> {
    const known = new Set(previous.map(({ change }) => toId(change)));
    const others = (await this.listOlder(group)).filter((item) => !known.has(toId(item)));
    return [...previous, ...(await this.reader.readOlder(others))];
  }

  /** The items with new content, unless that has a finding for its format. */
  private *listRewritten({ changes }: SiblingGroup): Generator<void, Change[]> {
    const rewritten: Change[] = [];
    for (const [at, change] of changes.entries()) {
      if (at % 1_000 === 999) yield;
      if (isRewritten(change) && !this.reported.malformed.has(change)) rewritten.push(change);
    }
    return rewritten;
  }

  private async listOlder(group: SiblingGroup): Promise<readonly Change[]> {
    const { mark, signal } = this;
    if (!(mark instanceof LogMark))
      return group.marked.map(({ address, name, state }) => ({ address, name, kind: "added", after: state }));
    if (this.sampledTopics >= MAX_SAMPLED_TOPICS) {
      this.addGap(group, TOO_MANY_TOPICS);
      return [];
    }
    const records = await mark.readLastRecords(group.subject, MAX_OLDER, signal).catch(orFailure(signal));
    if (isFailure(records)) this.addGap(group, formatReason(records));
    if (isFailure(records) || records.length) this.sampledTopics++;
    return isFailure(records) ? [] : records;
  }

  private async report(subject: string, faults: Iterable<Fault | undefined>): Promise<void> {
    this.findings.push(...(await inSlices(toFindings(subject, faults, this.reported), this.signal)));
  }

  private addGap({ changes: [first] }: SiblingGroup, why: Text, items?: number): void {
    // In all systems, the address of a topic, collection or table has two segments.
    const place =
      first?.name.member === undefined ? this.mark.address : { ...first.address, path: first.address.path.slice(0, 2) };
    const amount = items === undefined ? undefined : ({ count: items, unit: "items" } as const);
    this.gaps = mergeGaps([...this.gaps, placeGap(place, text("Not all fields were checked: {0}", why), amount)]);
  }
}

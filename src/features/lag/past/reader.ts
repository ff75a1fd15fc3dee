import type { GroupSample, LagSample, PastRequest } from "../../../core/contract/lag";
import type { LagPast } from "../../../core/contract/lag-past";
import { errorMessage, isFailure } from "../../../core/failure";
import { count, type Text, text, verbatim } from "../../../core/text";
import type { Limits } from "../facts";
import { DEFAULT_PAST_MS, MAX_PAST_MS, type PastStatus } from "./story";

/** Partitions in one request. The groups beyond them are read when they become visible. */
const MAX_PARTITIONS = 5_000;

export interface PastResponse {
  readonly request: PastRequest;
  readonly past: LagPast;
}

interface PastReaderParts {
  readonly limits: Limits;
  read(request: PastRequest, signal: AbortSignal): Promise<LagPast>;
  /** True: nothing is read without a call of `request`. */
  needsRequest(): boolean;
}

/** What the server has been asked about a group. */
interface Asked {
  readonly since: number;
  readonly until: number;
  /** The last of the samples that have followed without a pause. */
  sampledUntil: number;
  /** True: something has happened since, of which the server knows more than the samples. */
  isOutdated?: boolean;
  /** Absent if the server has not told the members. */
  membersUntil?: number;
}

/**
 * Decides when the past is read: at first sight of a group, after a pause in sampling or a stall, and on request. In between, it
 * follows the members of groups that may be restarting. One read runs at a time, beside the samples.
 */
export class PastReader {
  /** The read that is running. It never rejects. */
  running?: Promise<void>;
  private isFilling = false;
  private response?: PastResponse;
  private readonly asked = new Map<string, Asked>();
  private readonly deferred = new Set<string>();
  private spanMs = DEFAULT_PAST_MS;
  private requestedMs?: number;
  private lastSample?: { readonly takenAt: number; readonly ids: ReadonlySet<string> };
  private retryAt = 0;
  private hasUnread = false;
  private why?: Text;

  constructor(private readonly parts: PastReaderParts) {}

  get status(): Omit<PastStatus, "since"> {
    if (this.isFilling) return { state: "reading" };
    if (this.hasUnread && this.parts.needsRequest()) return { state: "onRequest", why: this.why };
    const tooMany = text(
      "The past is read for {0} partitions at a time. Other groups follow when they are shown or named.",
      count(MAX_PARTITIONS),
    );
    return { state: "settled", why: this.why ?? (this.deferred.size ? tooMany : undefined) };
  }

  request(spanMs: number): void {
    this.requestedMs = Math.min(Math.max(spanMs, this.requestedMs ?? 0, this.parts.limits.judged), MAX_PAST_MS);
    this.spanMs = Math.max(this.spanMs, this.requestedMs);
    this.retryAt = 0;
  }

  /** Returns a reader that has read nothing yet. A request that is still waiting passes to it. */
  startOver(): PastReader {
    const reader = new PastReader(this.parts);
    if (this.requestedMs !== undefined) reader.request(this.requestedMs);
    return reader;
  }

  /** Reads a group's recent past again, for the exact time and cause of a change. */
  outdate(id: string): void {
    const asked = this.asked.get(id);
    if (asked) asked.isOutdated = true;
  }

  /** Passes on the response of the last read. If `use` is cancelled, the next call gets it again. */
  async deliver(use: (response: PastResponse) => Promise<void>, signal: AbortSignal): Promise<void> {
    if (!this.response) return;
    await use(this.response).catch((error: unknown) => {
      if (signal.aborted) throw error;
      // A past that cannot be replayed must not stop the samples.
      this.why = describeError(error);
    });
    this.response = undefined;
    this.isFilling = false;
  }

  /** Call it with each sample. Starts a read if one is due. @param mayRestart whether a group's members are worth following */
  start(
    sample: LagSample,
    visible: ReadonlySet<string>,
    mayRestart: (id: string) => boolean,
    signal: AbortSignal,
  ): void {
    const groups = sample.groups.filter(({ problem }) => !problem);
    this.follow(sample);
    if (this.running || this.response || sample.takenAt < this.retryAt) return;
    const mayRead = this.requestedMs !== undefined || !this.parts.needsRequest();
    const due = this.listDue(groups, sample.takenAt, visible);
    this.hasUnread = due.length > 0;
    if (!mayRead) return;
    const request = due.length
      ? this.select(due, sample.takenAt)
      : this.planMembers(groups, sample.takenAt, mayRestart);
    this.requestedMs = undefined;
    if (!request) return;
    this.isFilling = !request.isMembersOnly;
    this.running = this.read(request, visible, signal);
  }

  private follow({ groups, takenAt, missing }: LagSample): void {
    const { coarse, judged } = this.parts.limits;
    const { lastSample } = this;
    const isUnbroken = lastSample !== undefined && takenAt - lastSample.takenAt <= coarse;
    const ids = new Set(groups.map(({ id }) => id));
    for (const [id, asked] of this.asked) {
      const pause = takenAt - asked.sampledUntil;
      if (pause < 0 || (!ids.has(id) && pause > judged)) this.asked.delete(id);
      else if (ids.has(id) && pause <= coarse) asked.sampledUntil = takenAt;
    }
    for (const id of this.deferred) if (!ids.has(id)) this.deferred.delete(id);
    // A group that was just created has no past before the last sample. A query that was just added has one.
    for (const { id, query } of isUnbroken && !this.parts.needsRequest() ? groups : []) {
      if (!query && lastSample?.ids.has(id) === false && !this.asked.has(id)) {
        this.asked.set(id, { since: 0, until: lastSample.takenAt, sampledUntil: lastSample.takenAt });
      }
    }
    this.lastSample = missing.length ? undefined : { takenAt, ids };
  }

  /** The groups to read, each with the time from which: visible ones first, then those with lag. */
  private listDue(groups: readonly GroupSample[], now: number, visible: ReadonlySet<string>): readonly Due[] {
    const { limits, needsRequest } = this.parts;
    const oldest = now - (needsRequest() ? (this.requestedMs ?? limits.judged) : this.spanMs);
    const isRequested = this.requestedMs !== undefined;
    const due = groups.flatMap((group) => {
      const [asked, isVisible] = [this.asked.get(group.id), visible.has(group.id)];
      if (this.deferred.has(group.id) && !isVisible && !isRequested) return [];
      const rank = 2 * Number(!isVisible) + Number(!group.partitions.some(({ lag }) => lag));
      if (!asked || asked.since > oldest) return { group, rank, since: oldest };
      const knownUntil = isRequested && now - asked.until >= limits.earliest ? asked.until : asked.sampledUntil;
      // The replay replaces the history, so it must cover what the rules look at. The overlap closes the curve.
      return knownUntil < now || asked.isOutdated
        ? { group, rank, since: Math.max(oldest, Math.min(knownUntil - limits.coarse, now - limits.judged)) }
        : [];
    });
    return due.sort((one, other) => one.rank - other.rank);
  }

  private select(due: readonly Due[], until: number): PastRequest {
    const groups: GroupSample[] = [];
    const { deferred } = this;
    let [partitions, earliest] = [0, until];
    for (const { group, since } of due) {
      if (partitions >= MAX_PARTITIONS) {
        deferred.add(group.id);
        continue;
      }
      deferred.delete(group.id);
      groups.push(group);
      partitions += group.partitions.length;
      earliest = Math.min(earliest, since);
    }
    return { groups, since: earliest, until };
  }

  private planMembers(
    all: readonly GroupSample[],
    until: number,
    mayRestart: (id: string) => boolean,
  ): PastRequest | undefined {
    const { evidence, judged } = this.parts.limits;
    const readUntil = (id: string) => this.asked.get(id)?.membersUntil;
    const groups = all.filter(({ id }) => readUntil(id) !== undefined && mayRestart(id));
    const since = groups.reduce((earliest, { id }) => Math.min(earliest, readUntil(id) ?? until), until);
    if (until - since < evidence / 2) return undefined;
    return { groups, since: Math.max(since, until - judged), until, isMembersOnly: true };
  }

  private async read(request: PastRequest, visible: ReadonlySet<string>, signal: AbortSignal): Promise<void> {
    try {
      const past = await this.parts.read(request, signal);
      this.noteAsked(request, past, visible);
      this.response = { request, past };
    } catch (error) {
      this.isFilling = false;
      if (signal.aborted) return;
      this.retryAt = request.until + this.parts.limits.coarse;
      if (!request.isMembersOnly) this.why = describeError(error);
    } finally {
      this.running = undefined;
    }
  }

  private noteAsked(
    { groups, since, until, isMembersOnly }: PastRequest,
    past: LagPast,
    visible: ReadonlySet<string>,
  ): void {
    for (const { id } of groups) {
      // The source has spent its budget on the groups before this one.
      if (!isMembersOnly && past.why && past.groups.size && !past.groups.has(id) && !visible.has(id)) {
        this.deferred.add(id);
        continue;
      }
      const before = this.asked.get(id);
      const membersUntil = past.groups.get(id)?.members && until;
      const earliest = before && before.sampledUntil >= since ? Math.min(before.since, since) : since;
      if (!isMembersOnly) this.asked.set(id, { since: earliest, until, sampledUntil: until, membersUntil });
      else if (before) before.membersUntil = until;
    }
    if (isMembersOnly) return;
    this.hasUnread = false;
    // A short read does not show that the reason for a missing hour is gone.
    if (past.why || until - since >= DEFAULT_PAST_MS || this.parts.needsRequest()) this.why = past.why;
  }
}

const describeError = (error: unknown): Text => (isFailure(error) ? error.what : verbatim(errorMessage(error)));

interface Due {
  readonly group: GroupSample;
  readonly since: number;
  readonly rank: number;
}

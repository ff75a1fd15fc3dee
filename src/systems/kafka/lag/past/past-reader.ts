// The lag at a time is the end of the partition then, less the last commit before it.
// 1. read-groups.ts reads commits and members from `__consumer_offsets`, newest first.
// 2. read-ends.ts looks up the ends by time, and reads a few batches where the result is in doubt.
// 3. partition-pasts.ts keeps the ends for which the producers' timestamps can be trusted.

import type { PartitionSample, PastRequest } from "../../../../core/contract/lag";
import type { CommitLog, GroupPast, LagPast } from "../../../../core/contract/lag-past";
import type { TimedOffsets } from "../../../../core/contract/lag-queries";
import { inSlices, TimeSlice, withDeadline } from "../../../../core/deadline";
import { hasCode, orFailure } from "../../../../core/failure";
import { type Text, text } from "../../../../core/text";
import { RecentCache } from "../../../kit/recent-cache";
import type { Cluster } from "../../client/cluster";
import { findTopic, findUnreadable, GROUPS_TOPIC } from "../../client/metadata";
import { fetchControllerSkew } from "./broker-clock";
import { SILENCE } from "./budget";
import { chooseTimes, ESSENTIAL_TIMES } from "./choose-times";
import { PartitionPasts } from "./partition-pasts";
import { toCommitLog } from "./query-commits";
import { readEnds } from "./read-ends";
import { type LoggedGroups, NO_LOG, readLoggedGroups } from "./read-groups";
import { PROMPT_MS } from "./stamp-delays";

const DENIED = text("Your user is not authorized to read {0}, which has the earlier commits.", GROUPS_TOPIC);
const FEWER_ENDS = text("The earlier lag of some partitions was not read.");
/** How long readings of members reuse what is known about the permission and the clock. */
const CACHE_MS = 5 * 60_000;
/** The times that a preview looks up, which are enough for the verdicts and a rough curve. */
const PREVIEW_TIMES = 2 * ESSENTIAL_TIMES;

const isStanding = ({ lag }: PartitionSample, { times }: CommitLog, until: number): boolean =>
  Boolean(lag) && (times.at(-1) ?? until) < until - PROMPT_MS;

/** Reads the past of the groups of one cluster. */
export class KafkaPastReader {
  private readonly refusal = new RecentCache<Text>(CACHE_MS);
  private readonly skew = new RecentCache<number>(CACHE_MS);

  async read(cluster: Cluster, request: PastRequest): Promise<LagPast> {
    const groups = request.groups.filter(({ problem }) => problem?.kind !== "denied");
    const why = request.isMembersOnly ? this.refusal.get("") : undefined;
    if (why || !groups.length) return { groups: new Map(), ...(why && { why }) };
    try {
      // A broker logs each denied request, but not a question about permissions.
      const [topic, unreadable] = await Promise.all([
        findTopic(cluster, GROUPS_TOPIC),
        findUnreadable(cluster, [GROUPS_TOPIC]),
      ]);
      if (!topic?.partitions.length) return this.refuse(NO_LOG);
      if (unreadable.size) return this.refuse(DENIED);
      this.refusal.clear();
      const skew = this.skew.load("", cluster.signal, () => this.readSkew(cluster), !request.isMembersOnly);
      const permitted = { ...request, groups };
      const addEnds = (logged: LoggedGroups, maxTimes?: number) => this.addEnds(cluster, permitted, logged, maxTimes);
      const preview =
        request.preview && ((logged: LoggedGroups) => addEnds(logged, PREVIEW_TIMES).then(request.preview));
      return await addEnds(await readLoggedGroups(cluster, topic, permitted, skew, preview));
    } catch (error) {
      if (hasCode(error, "denied")) return this.refuse(DENIED);
      if (hasCode(error, "unsupported")) return this.refuse(NO_LOG);
      throw error;
    }
  }

  /** The commits of streaming queries come from their checkpoints, which replace the first step. */
  readQueries(
    cluster: Cluster,
    request: PastRequest,
    batches: ReadonlyMap<string, readonly TimedOffsets[]>,
  ): Promise<LagPast> {
    const groups = request.groups.map(({ id, partitions }) => {
      const commits = partitions.map((row) => toCommitLog(batches.get(id) ?? [], row, request.until));
      return [id, { commits }] as const;
    });
    return this.addEnds(cluster, request, { groups: new Map(groups), skew: 0 });
  }

  private refuse(why: Text): LagPast {
    this.refusal.set("", why);
    return { groups: new Map(), why };
  }

  /** Without a controller, the request hangs, and so would all later ones on its connection. */
  private async readSkew(shared: Cluster): Promise<number> {
    const cluster = shared.separate();
    const ms = cluster.timeout * SILENCE.clock;
    const skew = await withDeadline(text("The operation"), ms, cluster.signal, (inner) =>
      fetchControllerSkew(cluster.with(inner), shared.with(inner)),
    )
      .catch(orFailure(cluster.signal))
      .finally(() => cluster.close());
    return typeof skew === "number" ? skew : 0;
  }

  private async addEnds(
    cluster: Cluster,
    request: PastRequest,
    logged: LoggedGroups,
    maxTimes?: number,
  ): Promise<LagPast> {
    const { since, until } = request;
    const pasts = new PartitionPasts();
    const slice = new TimeSlice();
    for (const { id, partitions, phase } of request.groups) {
      for (const [index, row] of partitions.entries()) {
        const commits = logged.groups.get(id)?.commits[index];
        if (commits)
          pasts.add(row, commits, request.visible?.has(id) || (phase !== "empty" && isStanding(row, commits, until)));
      }
      if (slice.isOver) await slice.next(cluster.signal);
    }
    const logs = [...logged.groups.values()].map(({ commits }) => commits.flatMap((log) => log ?? []));
    const chosen = chooseTimes(since, until, logs).slice(0, maxTimes);
    const wanted = { partitions: pasts.partitions, times: chosen, until, skew: logged.skew };
    const { times, isPartial } = await readEnds(cluster, wanted);
    await inSlices(pasts.judge(times, until, Date.now()), cluster.signal);
    const groups = new Map<string, GroupPast>();
    const unfinished = new Map(logged.unfinished);
    for (const { id, partitions: rows } of request.groups) {
      const { commits, members } = logged.groups.get(id) ?? {};
      if (!commits) continue;
      const partitions = request.isMembersOnly ? [] : rows.map((_, index) => pasts.get(commits[index]));
      groups.set(id, { times, partitions, ...(members && { members }) });
      const limit = pasts.findLimit(rows);
      if (limit && !unfinished.has(id)) unfinished.set(id, limit);
    }
    const why = logged.why ?? (isPartial ? FEWER_ENDS : undefined);
    return { groups, unfinished, ...(why && { why }) };
  }
}

import type { ApiGroupLag, ApiLag, ApiPartitionLag, ApiStreamGroup } from "../../../api";
import type { MemberSample, StreamFigures } from "../../../core/contract/lag";
import { english, render } from "../../../core/text";
import type { GroupLag, LagSnapshot, PartitionLag } from "../../../features/lag/snapshot";
import { apiMissing, chosenBy } from "../exported-rows";
import type { ExportedRows, Field } from "../kind";
import { streamOf } from "./group-rows";

/** A snapshot for programs: in English, with offsets as decimal strings, and null for what does not exist. */
export function apiLag({ takenAt, groups, missing }: LagSnapshot, wanted?: ReadonlySet<string>): ApiLag {
  const chosen = wanted ? groups.filter(({ sample }) => wanted.has(sample.id)) : groups;
  return {
    takenAt,
    groups: chosen.map(apiGroup),
    missing: apiMissing(missing),
  };
}

function apiGroup({ sample, verdict, lag, partitions }: GroupLag): ApiGroupLag {
  const reader = english();
  const stream = streamOf(sample);
  return {
    group: sample.id,
    type: sample.type ?? null,
    state: sample.state ?? null,
    verdict: {
      state: verdict.state,
      rule: render(verdict.rule, reader),
      inputs: verdict.inputs,
      text: render(verdict.text, reader),
    },
    lag: lag.total?.toString() ?? null,
    complete: lag.complete,
    partitions: partitions.map(apiPartition),
    ...(stream ? { stream: apiStream(stream, sample.members) } : {}),
    ...(sample.problem ? { problem: { kind: sample.problem.kind, why: render(sample.problem.why, reader) } } : {}),
  };
}

function apiStream(stream: StreamFigures, members: readonly MemberSample[] | undefined): ApiStreamGroup {
  return {
    undelivered: stream.undelivered?.toString() ?? null,
    exact: stream.isExact,
    pending: stream.pending.toString(),
    lost: typeof stream.lost === "string" ? null : (stream.lost ?? 0n).toString(),
    lastDeliveredId: stream.lastDelivered,
    consumers:
      members?.map(({ clientId, pending = 0n, idle = 0 }) => ({
        name: clientId,
        pending: `${pending}`,
        idleMs: idle,
      })) ?? null,
  };
}

function apiPartition({ sample, timeLag }: PartitionLag): ApiPartitionLag {
  const { topic, partition, member, problem } = sample;
  const digits = (value: bigint | undefined): string | null => value?.toString() ?? null;
  return {
    topic,
    partition,
    logStart: digits(sample.logStart),
    committed: digits(sample.committed),
    lastStable: digits(sample.lastStable),
    end: digits(sample.end),
    lag: digits(sample.lag),
    ...(timeLag ? { timeLag: { ms: Math.round(timeLag.ms), method: timeLag.method } } : {}),
    ...(member === undefined ? {} : { member }),
    ...(problem ? { problem: { kind: problem.kind, why: render(problem.why, english()) } } : {}),
  };
}

const HEADER = [
  "group",
  "type",
  "state",
  "verdict",
  "topic",
  "partition",
  "partition_verdict",
  "log_start",
  "committed",
  "last_stable",
  "end",
  "lag",
  "time_lag_ms",
  "time_lag_method",
  "member",
  "client_id",
  "host",
  "problem",
];

/** Copy and export of groups: CSV has a line for each partition, JSON is that of the exports. */
export function lagRecords(snapshot: LagSnapshot, rows: readonly string[]): ExportedRows {
  const chosen = chosenBy(rows, snapshot.groups, ({ sample }) => sample.id);
  return {
    header: HEADER,
    lines: chosen.flatMap(groupLines),
    json: apiLag({ ...snapshot, groups: chosen }),
  };
}

function groupLines({ sample, verdict, partitions }: GroupLag): Field[][] {
  const begin: Field[] = [sample.id, sample.type, sample.state, verdict.state];
  const members = new Map((sample.members ?? []).map((member) => [member.id, member]));
  // A group without known partitions gets a line, too.
  if (partitions.length === 0)
    return [[...begin, ...HEADER.slice(begin.length + 1).map(() => null), sample.problem?.kind]];
  return partitions.map(({ sample: partition, verdict: judged, timeLag }) => {
    const owner = members.get(partition.member ?? "");
    return [
      ...begin,
      partition.topic,
      partition.partition,
      judged.state,
      partition.logStart,
      partition.committed,
      partition.lastStable,
      partition.end,
      partition.lag,
      timeLag && Math.round(timeLag.ms),
      timeLag?.method,
      partition.member,
      owner?.clientId,
      owner?.host,
      partition.problem?.kind ?? sample.problem?.kind,
    ];
  });
}

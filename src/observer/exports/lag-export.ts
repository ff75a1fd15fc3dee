import type { ApiJobQueue } from "../../api";
import { chosenBy } from "../../core/collections/group-by";
import type { GroupLag, LagSnapshot } from "../../features/lag/snapshot";
import { apiJobQueue, apiLag } from "../operations/lag";
import type { Field } from "./csv";
import type { ExportedRows } from "./exported-rows";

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

/** The columns that are added only if a job queue is exported, so that other exports keep theirs. */
const JOB_HEADER = ["id", "database", "active", "delayed", "retrying", "failed", "workers", "blocked"] as const;

/** Exports the chosen groups. CSV has a line for each partition, and JSON is the API's result. */
export function lagRecords(snapshot: LagSnapshot, rows: readonly string[]): ExportedRows {
  const chosen = chosenBy(rows, snapshot.groups, ({ sample }) => sample.id);
  const more = chosen.some(({ sample }) => sample.kind === "jobs") ? JOB_HEADER : [];
  return {
    header: [...HEADER, ...more],
    lines: chosen.flatMap((row) => {
      const queue = apiJobQueue(row);
      const own = more.map((name) => queue?.[name]);
      return groupLines(row, queue).map((line) => line.concat(own));
    }),
    json: apiLag({ ...snapshot, groups: chosen }),
  };
}

function groupLines({ sample, verdict, partitions }: GroupLag, queue: ApiJobQueue | undefined): Field[][] {
  const begin: Field[] = [
    queue?.group ?? sample.id,
    sample.type,
    queue?.paused ? "paused" : sample.state,
    verdict.state,
  ];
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

import { root } from "../../../../../src/core/address";
import type { GroupSample, PartitionSample } from "../../../../../src/core/contract/lag";
import { verbatim } from "../../../../../src/core/text";
import { toJobRow } from "../../../../../src/features/lag/job-rows";
import type {
  GroupLag,
  LagSnapshot,
  PartitionLag,
  Verdict,
  VerdictState,
} from "../../../../../src/features/lag/snapshot";

export const TAKEN_AT = Date.UTC(2026, 10, 24, 12, 0, 0);

export const verdict = (state: VerdictState, more: Partial<Verdict> = {}): Verdict => ({
  state,
  rule: verbatim(`the rule of ${state}`),
  inputs: { committed: "9007199254740993", known: null },
  text: verbatim(`why it is ${state}`),
  summary: verbatim(`it is ${state}`),
  ...more,
});

export function partition(sample: Partial<PartitionSample>, more: Partial<PartitionLag> = {}): PartitionLag {
  return {
    sample: { topic: "orders", partition: 0, ...sample },
    verdict: verdict("OK"),
    rates: {},
    trend: [],
    hot: false,
    ...more,
  };
}

export function group(
  id: string,
  partitions: readonly PartitionLag[],
  more: Partial<GroupLag> = {},
  sample: Partial<GroupSample> = {},
): GroupLag {
  const known = partitions.flatMap((one) => (one.sample.lag === undefined ? [] : [one.sample.lag]));
  return {
    sample: {
      kind: "group",
      id,
      type: "classic",
      state: "Stable",
      phase: "stable",
      partitions: partitions.map((one) => one.sample),
      ...sample,
    },
    verdict: verdict("OK"),
    lag: {
      ...(known.length ? { total: known.reduce((sum, lag) => sum + lag, 0n) } : {}),
      complete: known.length === partitions.length && known.length > 0,
    },
    rates: {},
    trend: [],
    partitions,
    ...more,
  };
}

export function jobQueue(name: string, failed: number | undefined, more: Partial<GroupLag> = {}): GroupLag {
  const queue = { id: `0/bullmq/bull:/${name}`, db: 0, library: "BullMQ", prefix: "bull:", name } as const;
  const sample = toJobRow({ ...queue, address: root("dev", "redis"), waiting: 0, failed });
  return group(
    sample.id,
    sample.partitions.map((one) => partition(one)),
    more,
    sample,
  );
}

export const snapshot = (groups: readonly GroupLag[]): LagSnapshot => ({ takenAt: TAKEN_AT, groups, missing: [] });

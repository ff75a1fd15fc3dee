import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { monitorEventLoopDelay } from "node:perf_hooks";
import { TimeSlice } from "../../../src/core/deadline";
import type { Decoded } from "../../../src/core/values/decoded";
import { Groups, MAX_GROUPS } from "../../../src/features/count/groups";

const NEVER = new AbortController().signal;
const PADDING = "x".repeat(264);
/** values that are added after the last group, and must be reported if that was the limit */
const BEYOND = 1_000;

const VALUES: Readonly<Record<string, (index: number) => Decoded>> = {
  uuid: () => randomUUID(),
  long: (index) => 2n ** 62n + BigInt(index),
  text: () => PADDING + randomUUID(),
};

function readCpuMs(): number {
  const { user, system } = process.cpuUsage();
  return Math.round((user + system) / 1_000);
}

/** Counts distinct values and one duplicate, lists the result, and prints what that cost. */
async function main([kind = "", mode, amount]: readonly string[]): Promise<void> {
  const create = VALUES[kind] ?? assert.fail(`Unknown kind ${kind}`);
  const size = Number(amount);
  const groups = new Groups(mode === "measured");
  const delay = monitorEventLoopDelay({ resolution: 5 });
  const slice = new TimeSlice();
  const cpuMsByFifth: number[] = [];
  let before = readCpuMs();
  delay.enable();
  for (let index = 0; index < size + BEYOND; index++) {
    if (index % 64 === 0 && slice.isOver) await slice.next(NEVER);
    const values = [create(index)];
    const group = groups.add(values);
    if (group && mode === "measured") groups.measure(group, (index % 100_000) / 100);
    if (index === size - 1) groups.add(values);
    if ((index + 1) % (size / 5) !== 0) continue;
    cpuMsByFifth.push(readCpuMs() - before);
    before = readCpuMs();
  }
  const list = await groups.list(1, 1_000, NEVER);
  delay.disable();
  const beyond = Math.max(0, size + BEYOND - MAX_GROUPS);
  assert.deepEqual([list.distinct, list.groups.length, list.groups[0]?.count], [size + BEYOND - beyond, 1_000, 2]);
  assert.deepEqual(
    list.gaps.map(({ amount }) => amount?.count),
    beyond ? [beyond] : [],
  );
  const peakMb = Math.round(process.resourceUsage().maxRSS / 1024);
  console.log(
    JSON.stringify({ cpuMs: readCpuMs(), cpuMsByFifth, peakMb, longestBlockMs: Math.round(delay.max / 1e6) }),
  );
}

void main(process.argv.slice(2));

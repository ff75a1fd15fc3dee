// Follows the Overview and writes its page, without an editor. It runs bundled, as the extension does, and prints JSON.
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { root } from "../../../src/core/address";
import { english } from "../../../src/core/text";
import { overview } from "../../../src/features/features";
import { createPlainObserver } from "../../../src/observer/plain-host";
import { overviewContent } from "../../../src/vscode/panels/pages/overview/overview-page";
import { thousandths } from "../figures";
import type { LiveScene } from "./follow";

const { smoke, connections }: LiveScene = JSON.parse(process.argv[2] ?? "");
const MINUTE_MS = smoke ? 300 : 60_000;
/** The first scan for locks among 1,000,000 keys takes at least seven of them. */
const MINUTES = 12;

async function main(): Promise<void> {
  const profile = { name: "bench", connections: connections.map((one) => ({ ...one, allowTrace: true })) };
  const observer = createPlainObserver({ profiles: [profile], timeoutMs: 600_000 });
  let [page, updates] = ["", 0];
  const feed = (await observer.monitors()).followOverview(root("bench", ""), {
    intervalMs: overview.polling.interval.fallback * 1_000,
    listener({ snapshot }) {
      if (snapshot) page = JSON.stringify(overviewContent(snapshot, english()));
      updates++;
    },
  });
  feed.set({ paused: false });
  const minutes: object[] = [];
  for (let minute = 0; minute < MINUTES; minute++) {
    const [cpu, updatesBefore] = [process.cpuUsage(), updates];
    await sleep(MINUTE_MS);
    const { user, system } = process.cpuUsage(cpu);
    minutes.push({ percentOfCore: thousandths((user + system) / 10 / MINUTE_MS), updates: updates - updatesBefore });
  }
  const read = feed.state.snapshot?.connections ?? [];
  assert.equal(read.length, connections.length);
  assert.ok(
    smoke || read.every(({ health, metrics, lag }) => health?.snapshot && metrics?.snapshot && lag?.snapshot),
    page,
  );
  console.log(JSON.stringify({ minutes, pageBytes: page.length }));
  feed.dispose();
  await observer.dispose();
}

void main();

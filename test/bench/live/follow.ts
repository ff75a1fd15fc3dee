// Expands rows and follows them, without an editor. It runs bundled, as the extension does, and prints JSON.
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { type Address, root } from "../../../src/core/address";
import { systemClock } from "../../../src/core/deadline";
import { type FollowedLevel, Follower } from "../../../src/observer/live/follower";
import { listAgain } from "../../../src/observer/live/list-again";
import { createPlainObserver } from "../../../src/observer/plain-host";
import { thousandths } from "../figures";

export interface LiveScene {
  readonly smoke: boolean;
  readonly connections: readonly object[];
  /** paths by connection, parents first */
  readonly expanded: Readonly<Record<string, readonly string[]>>;
}

const { smoke, connections, expanded }: LiveScene = JSON.parse(process.argv[2] ?? "");
const [WARM_UP_MS, MINUTE_MS] = [60_000, 60_000];
/** A level is live if it was confirmed this recently. */
const LIVE_MS = 10_000;
const REQUEST = { limit: 500, withParent: true };

const observer = createPlainObserver({ profiles: [{ name: "bench", connections }], timeoutMs: 600_000 });

async function expand(parent: Address, onPoll: () => void) {
  const { signal } = new AbortController();
  let page = await observer.children(parent, REQUEST, signal);
  while (page.coverage.gaps.some(({ state }) => state === "scanning" || state === "resume"))
    page = await observer.children(parent, { ...REQUEST, resume: true }, signal);
  const level: FollowedLevel = {
    parent,
    limit: REQUEST.limit,
    get nodes() {
      return page.nodes;
    },
    freshness: { confirmedAt: Date.now() },
    async list(inner) {
      ({ page } = await listAgain(observer, level, {}, inner));
      onPoll();
    },
  };
  return { level, isLive: () => Date.now() - (page.listedAt ?? level.freshness.confirmedAt) <= LIVE_MS };
}

async function openTree(name: string, paths: readonly string[]) {
  const top = root("bench", name);
  const connection = observer.connection(top);
  assert.ok(connection);
  const sent = observer.sent(connection);
  let [probes, listings] = [0, 0];
  const rows: Awaited<ReturnType<typeof expand>>[] = [];
  for (const path of paths) rows.push(await expand({ ...top, path: path ? path.split("/") : [] }, () => listings++));
  const follower = new Follower({
    clock: systemClock,
    async probe(levels, signal) {
      const signals = await observer.probe(top, levels, signal);
      probes++;
      return signals;
    },
    listLevels: () => rows.map(({ level }) => level),
    endRound: () => 0,
  });
  /** Returns a function that reports what has happened since. */
  const startCounting = () => {
    const first = sent.total;
    [probes, listings] = [0, 0];
    return () => {
      assert.ok(probes > 0, `No probe of ${name} has succeeded.`);
      const received = sent.after(first).reduce((sum, call) => sum + (call.received ?? 0), 0);
      const levels = { expanded: rows.length, live: rows.filter(({ isLive }) => isLive()).length };
      return [
        name,
        { ...levels, probes, listings, requests: sent.total - first, receivedKB: Math.round(received / 1024) },
      ] as const;
    };
  };
  return { follower, startCounting };
}

async function main(): Promise<void> {
  const trees = await Promise.all(Object.entries(expanded).map(([name, paths]) => openTree(name, paths)));
  const pass = (ms: number) => (smoke ? Promise.all(trees.map(({ follower }) => follower.runRound())) : sleep(ms));
  if (!smoke) for (const { follower } of trees) follower.start();
  await pass(WARM_UP_MS);
  const reports = trees.map(({ startCounting }) => startCounting());
  const [usage, startedAt] = [process.cpuUsage(), performance.now()];
  await pass(MINUTE_MS);
  const { user, system } = process.cpuUsage(usage);
  const percentOfCore = thousandths((user + system) / 10 / (performance.now() - startedAt));
  for (const { follower } of trees) follower.stop();
  console.log(JSON.stringify({ percentOfCore, ...Object.fromEntries(reports.map((report) => report())) }));
}

void main().finally(() => observer.dispose());

// What the default sidebar reads while nobody touches it: its expanded rows, and the rows of lag, jobs and locks.
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { type Address, child, connectionAddress } from "../../../src/core/address";
import { systemClock } from "../../../src/core/deadline";
import { type FollowedLevel, Follower } from "../../../src/observer/live/follower";
import { listAgain } from "../../../src/observer/live/list-again";
import type { Observer } from "../../../src/observer/observer";
import { eventually } from "../../support/eventually";
import type { Link, Traffic } from "../../support/link";
import { NEVER } from "../../support/session";

/** The default of `clusterObserver.pageSize`. */
const PAGE_SIZE = 500;

interface IdleTimes {
  /** The wait after the past of the groups has been read, in which the first scans of Redis should end. */
  readonly settleMs?: number;
  readonly idleMs?: number;
}

/**
 * Expands each connection of the observer's profiles and Kafka's Topics, lets that settle, and measures an idle minute.
 * @param link It leads to all servers. To count something else in that minute too, wrap its `measure`.
 */
export async function measureIdleSidebar(
  observer: Observer,
  link: Pick<Link, "measure">,
  { settleMs = 20_000, idleMs = 60_000 }: IdleTimes = {},
): Promise<Traffic> {
  const { trouble, lag } = await observer.monitors();
  const profiles = observer.profiles.all;
  const followers: Follower[] = [];
  try {
    for (const connection of profiles.flatMap(({ connections }) => connections)) {
      const root = connectionAddress(connection);
      const below = lag.has(root, "group") ? [child(root, "topics")] : [];
      followers.push(await follow(observer, root, below));
    }
    trouble.setPolled(profiles.map(({ id }) => id));
    const isReading = (root: Address) => (lag.current(root)?.past?.state ?? "reading") === "reading";
    const withPast = lag
      .connections()
      .map(connectionAddress)
      .filter((root) => lag.has(root, "group"));
    await eventually(async () => assert.ok(!withPast.some(isReading)));
    await sleep(settleMs);
    return await link.measure(() => sleep(idleMs));
  } finally {
    trouble.setPolled([]);
    for (const follower of followers) follower.stop();
  }
}

async function follow(observer: Observer, root: Address, below: readonly Address[]): Promise<Follower> {
  const levels = await Promise.all([root, ...below].map((parent) => expand(observer, parent)));
  const follower = new Follower({
    clock: systemClock,
    probe: (shown, signal) => observer.probe(root, shown, signal),
    listLevels: () => levels,
    endRound: () => 0,
  });
  follower.start();
  return follower;
}

async function expand(observer: Observer, parent: Address): Promise<FollowedLevel> {
  const { nodes } = await observer.children(parent, { limit: PAGE_SIZE, shownIn: "sidebar" }, NEVER);
  const level = {
    parent,
    nodes,
    limit: PAGE_SIZE,
    freshness: { confirmedAt: Date.now() },
    async list(signal: AbortSignal): Promise<void> {
      level.nodes = (await listAgain(observer, level, { addresses: [], maxRows: 0 }, signal)).page.nodes;
    },
  };
  return level;
}

import assert from "node:assert/strict";
import { child, root } from "../../src/core/address";
import type { Answers } from "../../src/core/contract/edit";
import type { Session } from "../../src/core/contract/system";
import { isFailure } from "../../src/core/failure";
import { LagMonitor } from "../../src/features/lag/monitor";
import { LockMonitor } from "../../src/features/locks/monitor";
import type { MonitorState } from "../../src/features/subscription";
import { eventually } from "../support/eventually";
import type { LaneTest } from "../support/lanes";
import type { FaultCluster } from "./fault-cluster";
import type { Mode } from "./proxy";
import { SECURED, type Secured } from "./subjects";
import { LONG_TIMEOUT, PooledConnection, SHORT_TIMEOUT, withinDeadlines } from "./trial";

const INTERVAL = 300;
const never = new AbortController().signal;

/** What has begun when the fault comes: a panel that reads again and again, an edit that was planned and confirmed. */
export function underWay(cluster: FaultCluster, inLane: LaneTest): void {
  describe("a panel that is live", () => {
    for (const mode of ["mute", "cut", "garbage"] as const) {
      inLane("kafka", `lag: ${mode}, and back`, () => live("kafka", mode));
      inLane("redis", `locks: ${mode}, and back`, () => live("redis", mode));
    }

    async function live(name: "kafka" | "redis", mode: Mode): Promise<void> {
      const proxy = await cluster.through(name);
      const connection = new PooledConnection(cluster.subjects.at(name, proxy.port));
      const monitor = monitorOf(name, connection);
      let state: MonitorState<unknown> = { status: "waiting" };
      const subscription = monitor.subscribe({
        intervalMs: INTERVAL,
        listener: (told) => {
          state = told;
        },
      });
      try {
        await eventually("the first snapshot", () => state.status === "live" && state.snapshot !== undefined);
        const begin = performance.now();
        if (mode === "mute") connection.timeout = SHORT_TIMEOUT;
        proxy.spoil(mode);
        await eventually("the fault", () => state.failure !== undefined || missingOf(state).length > 0);
        const ms = performance.now() - begin;
        const { failure } = state;
        assert.ok(state.snapshot, "the last good figures stay");
        const words = failure?.message ?? missingOf(state).join(" ");
        assert.match(words, /Kafka|Redis/);
        const healed = performance.now();
        connection.timeout = LONG_TIMEOUT;
        proxy.set("pass");
        await eventually("the recovery", () => state.failure === undefined && missingOf(state).length === 0);
        const recovered = performance.now() - healed;
        const system = name === "kafka" ? "Kafka" : "Redis";
        cluster.add(`${mode}, with a live panel`, system, { code: failure?.code ?? "shown", words, ms, recovered });
      } finally {
        subscription.dispose();
        monitor.dispose();
        await connection.end();
      }
      await cluster.assertNoStrays();
    }
  });

  describe("an edit that was confirmed", () => {
    for (const name of SECURED) {
      for (const mode of ["mute", "cut"] as const) inLane(name, `${name}: ${mode}`, () => edit(name, mode));
    }

    async function edit(name: Secured, mode: Mode): Promise<void> {
      const proxy = await cluster.through(name);
      const connection = new PooledConnection(cluster.subjects.at(name, proxy.port), "edit");
      try {
        const { id, path, answers } = EDITS[name];
        const plan = await connection.run((session, signal) =>
          editsOf(session).plan(id, [child(root("p", name), ...path)], answers, signal),
        );
        if (mode === "mute") connection.timeout = SHORT_TIMEOUT;
        proxy.set(mode);
        const begin = performance.now();
        // An edit that could not even begin is refused as a whole.
        const applied = plan
          .apply(() => {}, never)
          .catch((error: unknown) => {
            assert.ok(isFailure(error), String(error));
            return { done: [], failed: [error], left: [] };
          });
        const { done, failed, left } = await withinDeadlines(3, connection.timeout, applied);
        const ms = performance.now() - begin;
        assert.deepEqual(done, []);
        const [failure] = failed;
        const words = `${failure?.message ?? ""}${left.length ? ` (${left.length} left)` : ""}`;
        cluster.add(`${mode}, in an edit`, connection.subject.system.title, {
          code: failure?.code ?? "shown",
          words,
          ms,
        });
        assert.equal(failure?.code, mode === "mute" ? "timeout" : "closed", words);
      } finally {
        await connection.end();
      }
      await cluster.assertNoStrays();
    }
  });
}

const EDITS: Readonly<Record<Secured, { id: string; path: readonly string[]; answers: Answers }>> = {
  redis: { id: "setTtl", path: ["0", "a"], answers: { ttl: "1h" } },
  kafka: { id: "produce", path: ["topics", "plain"], answers: { kind: "value", value: Buffer.from("x") } },
  hdfs: { id: "makeDirectory", path: [], answers: { name: "made" } },
};

function editsOf({ edits }: Session) {
  assert.ok(edits);
  return edits;
}

function monitorOf(name: "kafka" | "redis", connection: PooledConnection): LagMonitor | LockMonitor {
  const run: ConstructorParameters<typeof LagMonitor>[0]["run"] = (signal, call) =>
    connection.run((session, inner) => {
      assert.ok(session.lag);
      return call(session.lag, inner);
    }, signal);
  const runLocks: ConstructorParameters<typeof LockMonitor>[0]["run"] = (signal, call) =>
    connection.run((session, inner) => {
      assert.ok(session.locks);
      return call(session.locks, inner);
    }, signal);
  return name === "kafka" ? new LagMonitor({ run }) : new LockMonitor({ run: runLocks });
}

/** Of what parts of a sample a panel says that they were not told. */
const missingOf = ({ snapshot }: MonitorState<unknown>): readonly string[] =>
  ((snapshot as { missing?: readonly { failure: Error }[] } | undefined)?.missing ?? []).map(
    ({ failure }) => failure.message,
  );

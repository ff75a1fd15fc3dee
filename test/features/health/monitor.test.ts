import assert from "node:assert/strict";
import { root } from "../../../src/core/address";
import { getOrCreate } from "../../../src/core/collections/group-by";
import { Listeners } from "../../../src/core/collections/listeners";
import type { HealthSample } from "../../../src/core/contract/health";
import type { Connection } from "../../../src/core/contract/system";
import { Failure, type FailureCode, isFailure } from "../../../src/core/failure";
import { verbatim } from "../../../src/core/text";
import { HealthMonitor } from "../../../src/features/health/monitor";
import { ProfileSubscription } from "../../../src/features/health/profile-subscription";
import { ManualClock } from "../../support/manual-clock";
import { NEVER, say } from "../../support/session";
import { degraded, node, quorum, requirement, sample } from "./samples";

const failure = (code: FailureCode) => new Failure({ code, what: verbatim(`It is ${code}.`) });

/** A profile whose connections respond with what `responses` has at that moment; undefined: never. */
function profileOf(responses: Record<string, HealthSample | Failure | undefined>) {
  const clock = new ManualClock();
  const reads: string[] = [];
  const monitors = new Map<string, HealthMonitor>();
  const changes = new Listeners();
  const respond = async (name: string) => {
    reads.push(name);
    const response = responses[name] ?? (await new Promise<never>(() => {}));
    if (isFailure(response)) throw response;
    return { ...response, takenAt: clock.now() };
  };
  const monitor = (name: string) =>
    getOrCreate(
      monitors,
      name,
      () => new HealthMonitor({ clock, connection: root("p", name), sample: () => respond(name) }),
    );
  const connections = () =>
    Object.keys(responses).map(
      (name): Connection => ({ profile: { id: "p", name: "p", access: "observe" }, name, system: "kafka", values: {} }),
    );
  const subscribe = () =>
    new ProfileSubscription(
      {
        connections,
        subscribe: ({ connection }, options) => monitor(connection).subscribe(options),
        onDidChange: changes.add,
      },
      { intervalMs: 1_000, listener: () => {} },
      clock,
    );
  return { responses, clock, reads, monitor, changes, subscribe };
}

const rowsOf = ({ state }: ProfileSubscription) =>
  state.snapshot?.connections.map(({ connection, health }) => `${connection.name} ${health?.state}`);

describe("the health monitor", () => {
  it("records changes of leader, nodes and state, also across a lost connection", async () => {
    const { responses, monitor } = profileOf({});
    const steps = [
      sample({ quorums: [quorum("3", 1n)] }),
      sample({ quorums: [quorum("3", 1n)] }),
      failure("refused"),
      degraded({ quorums: [quorum("1", 2n)] }),
      degraded({ quorums: [quorum("1", 3n)] }),
      degraded({ quorums: [quorum("1", 3n)], nodes: [node("1"), node("2", "down"), node("3", "unknown")] }),
      sample({ quorums: [quorum("1", 3n)] }),
    ];
    for (responses.a of steps) await monitor("a").once(NEVER);
    assert.deepEqual(
      monitor("a").last?.events.map(({ text }) => say(text)),
      [
        "Available, tolerates 1 failure",
        "Up again: broker 2",
        "Up again: broker 3",
        "Down: broker 2",
        "controllers: 1 leads in a new term (term 3)",
        "Degraded: broker 3 is down; the next failure stops writes to orders",
        "controllers: the leader changed from 3 to 1 (term 2)",
        "Down: broker 3",
        "Unknown: unreachable from here. It is refused.",
      ],
    );
    monitor("a").reset();
    assert.deepEqual((await monitor("a").once(NEVER)).events, []);
  });

  it("names a node that the cluster forgets, until it is replaced or ten minutes have passed", async () => {
    const { clock, responses, monitor } = profileOf({});
    const missing = [{ what: verbatim("The members"), why: verbatim("Denied."), hides: "tolerance" as const }];
    const doubtAfter = async (ids: string[], parts: Partial<HealthSample> = {}) => {
      responses.a = sample({ nodes: ids.map((id) => node(id)), ...parts });
      const { summary, level } = await monitor("a").once(NEVER);
      return level === "available" ? undefined : say(summary).split("; ")[1];
    };
    assert.equal(await doubtAfter(["1", "2", "3"]), undefined);
    assert.equal(await doubtAfter(["1"], { missing }), undefined);
    assert.equal(await doubtAfter(["1", "2"]), "broker 3 is no longer listed");
    assert.equal(await doubtAfter(["1", "2", "4"]), undefined);
    assert.equal(await doubtAfter(["1", "2"]), "broker 4 is no longer listed");
    await clock.pass(601_000);
    assert.equal(await doubtAfter(["1", "2"]), undefined);
  });

  it("records an election during which the quorum could not be read", async () => {
    const { responses, monitor } = profileOf({});
    for (responses.a of [sample({ quorums: [quorum("1", 5n)] }), sample(), sample({ quorums: [quorum("3", 7n)] })])
      await monitor("a").once(NEVER);
    assert.equal(say(monitor("a").last?.events[0]?.text), "controllers: the leader changed from 1 to 3 (term 7)");
  });

  it("does not believe the last node for a while after the others have stopped responding", async () => {
    const alone = sample({ nodes: [node("1"), node("2", "unreachable"), node("3", "unreachable")] });
    const { clock, responses, monitor } = profileOf({ a: sample(), mapped: alone });
    const stateOf = async (name: string) => (await monitor(name).once(NEVER)).state;
    assert.deepEqual([await stateOf("a"), await stateOf("mapped")], ["available", "available"]);
    responses.a = alone;
    assert.equal(await stateOf("a"), "unknown");
    responses.a = { ...alone, requirements: [requirement("writes", ["1"], 2)] };
    assert.deepEqual((await monitor("a").once(NEVER)).missing, []);
    responses.a = alone;
    await clock.pass(60_000);
    assert.equal(await stateOf("a"), "available");
  });

  it("says Unavailable only if the system itself does, not a proxy", async () => {
    const outage = new Failure({ code: "unavailable", outage: true, what: verbatim("No quorum.") });
    const { monitor } = profileOf({ own: outage, proxy: failure("unavailable") });
    const summaries = await Promise.all(
      ["own", "proxy"].map(async (name) => (await monitor(name).once(NEVER)).summary),
    );
    assert.deepEqual(summaries.map(say), ["Unavailable: No quorum.", "Unknown: It is unavailable."]);
  });

  it("keeps polling an unreachable cluster, but stops after a rejected login", async () => {
    const { clock, reads, subscribe } = profileOf({ away: failure("refused"), login: failure("authentication") });
    const subscription = subscribe();
    await clock.pass(8_500);
    assert.equal(subscription.state.status, "live");
    assert.match(say(subscription.state.failure?.fix), /not tried again/);
    assert.deepEqual(
      ["away", "login"].map((name) => reads.filter((read) => read === name).length),
      [9, 1],
    );
  });
});

describe("the health of a profile", () => {
  it("lists the worst first, without waiting for a silent server", async () => {
    const { clock, subscribe } = profileOf({ well: sample(), silent: undefined, weak: degraded() });
    const subscription = subscribe();
    assert.equal(subscription.state.status, "waiting");
    await clock.pass(0);
    assert.deepEqual(rowsOf(subscription), ["weak degraded", "silent undefined", "well available"]);
  });

  it("replaces a good verdict when reading fails", async () => {
    const { clock, responses, subscribe } = profileOf({ a: sample() });
    const subscription = subscribe();
    await clock.pass(0);
    responses.a = failure("denied");
    await clock.pass(1_000);
    assert.deepEqual(rowsOf(subscription), ["a unknown"]);
  });

  it("reads nothing while paused, except on request, and nothing after it ends", async () => {
    const { clock, reads, responses, subscribe } = profileOf({ a: sample() });
    const subscription = subscribe();
    await clock.pass(0);
    subscription.set({ paused: true });
    responses.a = degraded();
    await clock.pass(10_000);
    assert.deepEqual([reads.length, subscription.state.status, rowsOf(subscription)], [1, "paused", ["a available"]]);
    subscription.refresh();
    await clock.pass(0);
    assert.deepEqual(rowsOf(subscription), ["a degraded"]);
    subscription.set({ paused: false });
    subscription.dispose();
    await clock.pass(10_000);
    assert.equal(reads.length, 2);
  });

  it("fills every row of a panel that is restored paused, also if a watch has read one", async () => {
    const { clock, reads, monitor, subscribe } = profileOf({ watched: sample(), other: degraded(), silent: undefined });
    await monitor("watched").once(NEVER);
    const subscription = subscribe();
    subscription.set({ paused: true });
    await clock.pass(0);
    assert.deepEqual(rowsOf(subscription), ["other degraded", "silent undefined", "watched available"]);
    assert.equal(reads.filter((name) => name === "watched").length, 1);
  });

  it("reads once for a panel that is restored paused", async () => {
    const { clock, reads, subscribe } = profileOf({ a: sample() });
    const subscription = subscribe();
    // As the panel does. Pausing cancels the read that subscribing has begun.
    reads.length = 0;
    subscription.set({ paused: true });
    subscription.read();
    await clock.pass(0);
    assert.deepEqual([reads, rowsOf(subscription)], [["a"], ["a available"]]);
  });

  it("does not show an old verdict as live while the server is silent", async () => {
    const { clock, responses, subscribe } = profileOf({ a: sample() });
    const subscription = subscribe();
    await clock.pass(0);
    subscription.set({ paused: true });
    responses.a = undefined;
    await clock.pass(3_600_000);
    assert.deepEqual(rowsOf(subscription), ["a available"]);
    subscription.set({ paused: false });
    assert.deepEqual(rowsOf(subscription), ["a undefined"]);
  });

  it("does not call a connection unreachable that the user has closed", async () => {
    const { clock, monitor, subscribe } = profileOf({ a: sample() });
    const subscription = subscribe();
    await clock.pass(0);
    monitor("a").setDisconnected(failure("closed"));
    assert.equal(say(subscription.state.snapshot?.connections[0]?.health?.summary), "Unknown: It is closed.");
  });

  it("follows connections that are added and removed", async () => {
    const { clock, reads, responses, changes, subscribe } = profileOf({ a: sample() });
    const subscription = subscribe();
    await clock.pass(0);
    delete responses.a;
    responses.b = degraded();
    changes.fire();
    await clock.pass(1_500);
    assert.deepEqual([rowsOf(subscription), reads], [["b degraded"], ["a", "b", "b"]]);
  });
});

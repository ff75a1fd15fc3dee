import assert from "node:assert/strict";
import { child, root } from "../../../../src/core/address";
import type { HealthSample } from "../../../../src/core/contract/health";
import { Failure } from "../../../../src/core/failure";
import { english, verbatim } from "../../../../src/core/text";
import { healthAfter } from "../../../../src/features/health/failed";
import { judgeHealth } from "../../../../src/features/health/judge";
import { exportedHealth } from "../../../../src/observer/exports/health-export";
import { healthDetails } from "../../../../src/vscode/panels/pages/health/health-details";
import { buildNotice, healthFrame, healthTable } from "../../../../src/vscode/panels/pages/health/health-rows";
import { degraded, node, quorum, requirement, sample } from "../../../features/health/samples";
import { NEVER, say } from "../../../support/session";
import { sayFacts } from "./monitors/say-facts";

async function rowOf(given: HealthSample, name = "kafka") {
  const connection = { profile: { id: "p", name: "P", access: "observe" }, name, system: "kafka", values: {} } as const;
  return { connection, health: { ...(await judgeHealth(given, NEVER)), connection: root("p", name), events: [] } };
}

async function groupsOf(given: HealthSample) {
  const section = healthDetails(await rowOf(given), english(), []).sections.find(({ kind }) => kind === "diagram");
  assert.equal(section?.kind, "diagram");
  return section.groups;
}

const notesOf = async (given: HealthSample) => (await groupsOf(given))[0]?.nodes.map(({ note }) => note);

const single = (more: Partial<HealthSample> = {}) =>
  sample({ nodes: [node("1")], requirements: [requirement("all", ["1"], 1)], ...more });

describe("the Cluster Health panel", () => {
  const summaryOf = async (...samples: HealthSample[]) => {
    const connections = await Promise.all(samples.map((given, index) => rowOf(given, `c${index}`)));
    return healthTable({ takenAt: 0, connections }, english(), () => []).summary;
  };

  it("names a connection in its summary only if that needs attention", async () => {
    assert.equal(await summaryOf(single(), sample(), sample()), "All 3 available");
    assert.match(await summaryOf(degraded(), sample()), /^c0 · Degraded/);
    const partly = sample({ nodes: [node("1"), node("2"), node("3", "unreachable")] });
    assert.match(await summaryOf(partly, sample()), /^c0 · .*unreachable from here$/);
  });

  it("says single node where no other can exist, and leaves the API's sentence", async () => {
    assert.equal(await summaryOf(single()), "Available, single node");
    assert.equal(say((await rowOf(single())).health.summary), "Available, tolerates 0 failures");
    const missing = [{ what: verbatim("Nodes"), why: verbatim("denied"), hides: "tolerance" } as const];
    assert.equal(await summaryOf(single({ missing })), "Available, but no node may fail");
  });

  it("says one node per role as calmly, unless nodes may be hidden", async () => {
    const pair = { nodes: [node("1"), node("2")], requirements: [requirement("all", ["1", "2"], 2)] };
    const calm = sample({ ...pair, hasOneNodePerRole: true });
    assert.equal(await summaryOf(calm), "Available, one node per role");
    const row = await rowOf(calm);
    assert.deepEqual([say(row.health.summary), row.health.critical], ["Available, tolerates 0 failures", ["1", "2"]]);
    assert.doesNotMatch(JSON.stringify(healthDetails(row, english(), [])), /Critical nodes/);
    const missing = [{ what: verbatim("Nodes"), why: verbatim("denied"), hides: "tolerance" } as const];
    for (const given of [sample(pair), { ...calm, missing }])
      assert.equal(await summaryOf(given), "Available, but no node may fail");
  });

  it("gives the cause of a failed read once in the table and once in the details", async () => {
    const { connection, health: recovered } = await rowOf(sample());
    const failed = healthAfter(new Failure({ code: "refused", what: verbatim("Nothing listens.") }), 0);
    const events = [{ at: 0, text: failed.headline, severity: "info" } as const];
    const row = { connection, health: { ...failed, connection: recovered.connection, events } };
    const mentions = (shown: unknown) => JSON.stringify(shown).split("Nothing listens.").length - 1;
    const table = healthTable({ takenAt: 0, connections: [row] }, english(), () => []);
    assert.deepEqual([table.summary, mentions(table.rows) > 0], ["Unknown", true]);
    assert.equal(mentions(healthDetails(row, english(), [])), 1);
    assert.equal(mentions(healthDetails({ connection, health: { ...recovered, events } }, english(), [])), 1);
  });

  it("leads with the node that is down, and says in words how many more may fail", async () => {
    const [weak, well] = [await rowOf(degraded(), "weak"), await rowOf(sample(), "well")];
    const snapshot = { takenAt: 0, connections: [weak, well] };
    const [cause] = healthDetails(weak, english(), []).sections;
    assert.equal(cause?.kind, "cause");
    assert.deepEqual([cause.rules, cause.tone], [["node-down"], "warning"]);
    assert.deepEqual(
      healthTable(snapshot, english(), () => []).rows.map(({ cells }) => cells.tolerates),
      [
        { text: "No node may fail", sort: 0 },
        { text: "1 node may fail", sort: 1 },
      ],
    );
    assert.deepEqual(sayFacts(healthFrame(english(), snapshot)), ["1 degraded", "1 available"]);
  });

  it("draws no node of an unavailable system green", async () => {
    const tones = async (given: HealthSample) => (await groupsOf(given))[0]?.nodes.map(({ tone }) => tone);
    const impact = { state: "unavailable", clause: verbatim("full") } as const;
    const findings = [{ rule: "full", severity: "error", text: impact.clause, fix: impact.clause, impact } as const];
    assert.deepEqual(await tones(single()), ["ok"]);
    assert.deepEqual(await tones(single({ findings })), ["error"]);
    assert.deepEqual(await tones(sample({ findings })), ["info", "info", "info"]);
  });

  it("says for each node what stops if it fails", async () => {
    assert.deepEqual((await notesOf(sample({ quorums: [quorum("1", 4n)] })))?.slice(0, 2), [
      "If broker 1 fails, all data can be read and written again once another node has taken over.",
      "If broker 2 fails, all data can still be read and written.",
    ]);
    assert.deepEqual((await notesOf(degraded()))?.slice(1), [
      "If broker 2 fails, this stops: writes to orders.",
      "The cluster reports that broker 3 is down.",
    ]);
  });

  it("does not call a node dispensable if information is missing", async () => {
    const missing = [{ what: verbatim("Topics"), why: verbatim("denied"), hides: "tolerance" } as const];
    const uncertain = [requirement("a", ["1"], 1), requirement("b", ["2"], 1, { uncertain: 1 })];
    for (const given of [sample({ missing }), sample({ requirements: uncertain })]) {
      assert.match((await notesOf(given))?.[1] ?? "", /^What stops if broker 2 fails is unknown/);
    }
  });

  it("draws the nodes in trouble of a large cluster, and counts the rest", async () => {
    const nodes = Array.from({ length: 200 }, (_, id) => node(`${id}`, id === 199 ? "down" : "up"));
    const [group] = await groupsOf(sample({ nodes }));
    assert.deepEqual([group?.nodes.at(-1)?.id, group?.note], ["199", "152 more nodes are not drawn."]);
  });

  it("exports a line for each finding, and says what was not read", async () => {
    const [weak, well] = [await rowOf(degraded(), "weak"), await rowOf(sample(), "well")];
    const connections = [weak, well, { connection: { ...well.connection, name: "slow" } }];
    const { header, lines, coverage } = exportedHealth({ takenAt: 0, connections }, ["well", "weak", "slow"]);
    const fields = ["connection", "state", "tolerates", "critical", "rule"].map((name) => header.indexOf(name));
    assert.deepEqual(
      lines.map((line) => fields.map((at) => line[at])),
      [
        ["well", "available", 1, "", undefined],
        ["weak", "degraded", 0, "1 2", "node-down"],
      ],
    );
    assert.deepEqual(
      coverage?.gaps.map(({ why }) => say(why)),
      ["slow has not been read yet."],
    );
  });

  it("gives the advice of a rule once, and a link for each finding", async () => {
    const findings = ["a", "b"].map((name) => ({
      rule: "at-risk",
      severity: "warning" as const,
      text: verbatim(name),
      fix: verbatim("Wait."),
      address: child(root("p", "kafka"), name),
    }));
    const section = healthDetails(await rowOf(sample({ findings })), english(), []).sections[1];
    assert.equal(section?.kind, "sentences");
    assert.deepEqual(
      section.lines.map(({ note, link }) => [note, link?.row]),
      [
        ["Wait.", "cluster://p/kafka/a"],
        [undefined, "cluster://p/kafka/b"],
      ],
    );
  });

  it("draws an inactive member as in trouble, under the name that its system uses", async () => {
    const members = [{ id: "a:1", role: "follower", isInactive: true }];
    const nodes = [{ ...node("a:1"), alias: "rabbit@a" }];
    const [group] = await groupsOf(sample({ nodes, quorums: [{ name: "q", protocol: "Raft", members }] }));
    const { label, lines, tone } = group?.nodes[0] ?? {};
    assert.deepEqual([label, lines, tone], ["rabbit@a", ["follower", "inactive"], "warning"]);
  });
});

describe("a watch on the health", () => {
  async function messagesFor(...samples: HealthSample[]) {
    const messages = [];
    let told: string | undefined;
    for (const given of samples) {
      const notice = buildNotice(told, await judgeHealth(given, NEVER), verbatim("P"));
      told = notice?.told ?? told;
      if (notice) messages.push(`${notice.message.isWarning ? "!" : ""}${say(notice.message.text)}`);
    }
    return messages;
  }

  it("notifies once for each change of state", async () => {
    assert.deepEqual(await messagesFor(sample(), degraded(), degraded(), sample()), [
      "!P · Degraded: broker 3 is down; the next failure stops writes to orders",
      "P · Available, tolerates 1 failure",
    ]);
  });

  it("warns of a node that becomes unreachable, and does not call that a recovery", async () => {
    const partly = sample({ nodes: [node("1"), node("2"), node("3", "unreachable")] });
    const warning = "!P · Available, tolerates 1 failure; broker 3 is unreachable from here";
    assert.deepEqual(await messagesFor(sample(), partly), [warning]);
    assert.equal((await messagesFor(degraded(), partly)).at(-1), warning);
    const unknown = sample({ nodes: [node("1"), node("2"), node("3", "unknown")] });
    assert.match((await messagesFor(sample(), unknown)).join(), /^!.*the state of broker 3 is unknown$/);
  });
});

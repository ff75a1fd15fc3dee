import assert from "node:assert/strict";
import * as fc from "fast-check";
import type { Balance, Finding, MissingHealth, Requirement } from "../../../src/core/contract/health";
import { english, render, verbatim } from "../../../src/core/text";
import { judgeHealth } from "../../../src/features/health/judge";
import { verdictOn } from "../../support/health";
import { NEVER } from "../../support/session";
import { degraded, node, quorum, requirement, sample } from "./samples";

const denied = (hides: MissingHealth["hides"]) => [
  { what: verbatim("The quorum"), why: verbatim("needs DESCRIBE"), hides },
];

/** Nodes with the ids 0, 1 and so on. */
const onHosts = (...hosts: (string | undefined)[]) => hosts.map((host, id) => ({ ...node(`${id}`), host }));

const brief = async (...given: Parameters<typeof verdictOn>) => {
  const { state, tolerates, critical, summary } = await verdictOn(...given);
  return [state, tolerates, critical.join(), summary];
};

describe("the verdict on a cluster", () => {
  it("counts the failures that a healthy cluster tolerates", async () => {
    assert.deepEqual(await brief(sample()), ["available", 1, "", "Available, tolerates 1 failure"]);
  });

  it("raises no alarm for a single node", async () => {
    const single = sample({ nodes: [node("1")], requirements: [requirement("everything", ["1"], 1)] });
    assert.deepEqual(await brief(single), ["available", 0, "1", "Available, tolerates 0 failures"]);
    assert.deepEqual((await verdictOn(single)).findings, []);
  });

  it("names the node that is down and what the next failure stops", async () => {
    const summary = "Degraded: broker 3 is down; the next failure stops writes to orders";
    assert.deepEqual(await brief(degraded()), ["degraded", 0, "1,2", summary]);
  });

  it("is degraded by a member that is behind, once for all its quorums", async () => {
    const members = [{ id: "2", role: "follower", isBehind: true, lag: { value: 1_500n, unit: "entries" } } as const];
    const quorums = ["a", "b"].map((name) => ({ ...quorum("1", 1n, name), members }));
    const { summary, findings } = await verdictOn(sample({ quorums }));
    assert.equal(summary, "Degraded: broker 2 is behind; tolerates 1 failure");
    assert.deepEqual(
      findings.map(({ text }) => text),
      ["In “a”, broker 2 is behind by 1,500 entries."],
    );
  });

  it("is unavailable by a finding, which comes first, or by an unmet requirement", async () => {
    const clause = verbatim("Redis is out of memory");
    const finding: Finding = {
      rule: "oom",
      severity: "error",
      text: clause,
      fix: clause,
      impact: { state: "unavailable", clause },
    };
    const { summary, findings, tolerates } = await verdictOn(degraded({ findings: [finding] }));
    assert.deepEqual([summary, tolerates], ["Unavailable: Redis is out of memory", 0]);
    assert.deepEqual(
      findings.map(({ rule }) => rule),
      ["oom", "node-down"],
    );
    const unmet = sample({ requirements: [requirement("writes to a", ["1"], 2), requirement("writes to b", [], 1)] });
    assert.equal(
      (await verdictOn(unmet)).summary,
      "Unavailable: too few nodes are left for writes to a, among other things",
    );
  });

  it("does not call an unreachable node down", async () => {
    const nodes = [node("1"), node("2"), node("3", "unreachable")];
    const requirements = [requirement("writes", ["1", "2"], 2, { uncertain: 1 })];
    const given = sample({ nodes, requirements, quorums: [quorum("1", 1n)] });
    assert.deepEqual(await brief(given), [
      "available",
      null,
      "",
      "Available, failure tolerance unknown; broker 3 is unreachable from here",
    ]);
    assert.deepEqual(
      (await verdictOn(given)).quorums[0]?.members.map(({ up }) => up),
      [true, true, null],
    );
    const needed = { ...given, requirements: [requirement("writes", ["1"], 2, { uncertain: 1 })] };
    assert.deepEqual(await brief(needed), ["unknown", null, "1", "Unknown: broker 3 is unreachable from here"]);
  });

  it("claims nothing that an unreadable part could change", async () => {
    assert.deepEqual(await brief(degraded({ missing: denied("state") })), [
      "unknown",
      null,
      "1,2",
      "Unknown: broker 3 is down, which may stop reads or writes · needs DESCRIBE",
    ]);
    assert.equal(
      (await verdictOn(sample({ missing: denied("state") }))).summary,
      "Unknown: The quorum: needs DESCRIBE",
    );
    assert.equal((await verdictOn(sample({ missing: denied("tolerance") }))).tolerates, null);
    assert.equal((await verdictOn(degraded({ missing: denied("tolerance") }))).tolerates, 0);
    assert.equal((await verdictOn(sample({ missing: denied(undefined) }))).tolerates, 1);
    assert.equal((await verdictOn(sample({ requirements: [] }))).tolerates, null);
  });

  it("agrees with trying every set of failures", async () => {
    const ids = ["0", "1", "2", "3", "4", "5"];
    const anyRequirement = fc
      .tuple(fc.subarray(ids), fc.integer({ min: 1, max: 3 }), fc.option(fc.constantFrom(...ids), { freq: 2 }))
      .map(([nodes, needed, leader]) =>
        requirement(
          "x",
          nodes.filter((id) => id !== leader),
          needed,
          { toReplace: leader ?? undefined },
        ),
      );
    const sets = Array.from({ length: 2 ** ids.length }, (_, bits) => ids.filter((_, at) => bits & (1 << at)));
    const works = (all: Requirement[], failed: string[]) =>
      all.every(
        ({ nodes, needed, toReplace }) =>
          (toReplace !== undefined && !failed.includes(toReplace)) ||
          nodes.filter((id) => !failed.includes(id)).length >= needed,
      );
    const agrees = async (requirements: Requirement[]) => {
      const health = await verdictOn(sample({ nodes: ids.map((id) => node(id)), requirements }));
      assert.equal(health.state, works(requirements, []) ? "available" : "unavailable");
      if (health.state !== "available") return;
      const smallest = Math.min(...sets.filter((set) => !works(requirements, set)).map((set) => set.length));
      assert.equal(health.tolerates, smallest - 1);
      assert.deepEqual(
        health.critical,
        ids.filter((id) => !works(requirements, [id])),
      );
    };
    await fc.assert(fc.property(fc.array(anyRequirement, { minLength: 1, maxLength: 4 }), agrees), {
      numRuns: 500,
    });
  });

  it("agrees with trying every set of machines, if there are several", async () => {
    const ids = ["0", "1", "2", "3", "4", "5"];
    const machines = ["a", "b", "c", "d"];
    const anyRequirement = fc
      .tuple(fc.subarray(ids), fc.integer({ min: 1, max: 3 }), fc.option(fc.constantFrom(...ids), { freq: 2 }))
      .map(([nodes, needed, leader]) =>
        requirement(
          "x",
          nodes.filter((id) => id !== leader),
          needed,
          { toReplace: leader ?? undefined },
        ),
      );
    const anyHosts = fc
      .array(fc.constantFrom(...machines), { minLength: 6, maxLength: 6 })
      .filter((all) => new Set(all).size > 1);
    const sets = Array.from({ length: 16 }, (_, bits) => machines.filter((_, at) => bits & (1 << at)));
    const agrees = async (requirements: Requirement[], hosts: string[]) => {
      const works = (failed: string[]) => {
        const isUp = (id: string) => !failed.includes(hosts[Number(id)] ?? "");
        return requirements.every(
          ({ nodes, needed, toReplace }) =>
            (toReplace !== undefined && isUp(toReplace)) || nodes.filter(isUp).length >= needed,
        );
      };
      const health = await verdictOn(sample({ nodes: onHosts(...hosts), requirements }));
      assert.deepEqual([health.state, health.failureUnit], [works([]) ? "available" : "unavailable", "machine"]);
      if (!works([])) return;
      assert.equal(health.tolerates, Math.min(...sets.filter((set) => !works(set)).map((set) => set.length)) - 1);
    };
    await fc.assert(fc.property(fc.array(anyRequirement, { minLength: 1, maxLength: 3 }), anyHosts, agrees), {
      numRuns: 500,
    });
  });

  it("names a machine that is critical although none of its nodes is", async () => {
    const requirements = [requirement("writes", ["0", "1", "2"], 2)];
    const given = sample({ nodes: onHosts("db1", "DB1.", "db2"), requirements });
    assert.deepEqual(await brief(given), ["available", 0, "", "Available, tolerates 0 machine failures"]);
    assert.deepEqual(
      (await verdictOn(given)).findings.map(({ rule, text }) => [rule, text]),
      [["shared-machine", "Machine db1 runs 2 nodes. If it fails, this stops: writes."]],
    );
    const worse = { ...given, nodes: [...given.nodes, node("3", "down")] };
    assert.equal((await verdictOn(worse)).summary, "Degraded: broker 3 is down; the next machine failure stops writes");
  });

  it("counts nodes on one machine, under any of its names, and says so", async () => {
    const judge = (...hosts: (string | undefined)[]) =>
      judgeHealth(
        sample({ nodes: onHosts(...hosts), requirements: [requirement("writes", ["0", "1", "2"], 2)] }),
        NEVER,
      );
    const headline = async (...hosts: (string | undefined)[]) => render((await judge(...hosts)).headline, english());
    assert.equal(
      await headline("localhost", "127.0.0.1", "::1"),
      "Available, tolerates 1 failure (all nodes on one machine)",
    );
    assert.equal((await judge("db1", "db1", "db1")).failureUnit, "node");
    assert.equal(await headline("localhost", "127.0.0.1", "127.0.0.2"), "Available, but no machine may fail");
    for (const hosts of [
      ["a", "b", "c"],
      ["a", "a", undefined],
    ])
      assert.equal(await headline(...hosts), "Available, tolerates 1 failure");
  });

  it("can be canceled between two slices", async () => {
    const requirements = Array(2_000_000).fill(requirement("x", ["1", "2"], 2));
    const controller = new AbortController();
    setImmediate(() => controller.abort());
    await assert.rejects(judgeHealth(sample({ requirements }), controller.signal), { code: "cancelled" });
  });
});

describe("an outlier", () => {
  const outlierOf = async (values: number[], unit: Balance["unit"] = "count") => {
    const shares = values.map((value, at) => ({ node: `${at + 1}`, value }));
    const balance: Balance = { what: "leaders", title: verbatim("Leaders"), unit, shares, fix: verbatim("Move") };
    const { findings, state } = await verdictOn(sample({ balance: [balance] }));
    assert.equal(state, "available");
    return findings.map(({ text }) => text).join();
  };

  it("is named with its factor, the overloaded one first", async () => {
    assert.equal(await outlierOf([0, 8, 22]), "Leaders: broker 3 has 2.2 times the mean.");
    assert.equal(await outlierOf([13, 4, 13]), "Leaders: broker 2 has 0.4 times the mean.");
    assert.equal(await outlierOf([13, 0, 13, 13]), "Leaders: broker 2 has less than a tenth of the mean.");
  });

  it("is not a server with only the connections of this extension", async () => {
    const shares = [2, 0, 0].map((value, at) => ({ node: `${at + 1}`, value }));
    const balance: Balance = { what: "connections", title: verbatim("A"), unit: "count", shares, fix: verbatim("B") };
    assert.deepEqual((await verdictOn(sample({ balance: [balance] }))).findings, []);
  });

  it("is not found in amounts too small to spread", async () => {
    for (const values of [[], [7], [0, 0, 0], [2, 1, 1], [1, 0, 0], [11, 10, 9]])
      assert.equal(await outlierOf(values), "");
    assert.equal(await outlierOf([9_000, 10, 10], "bytes"), "");
  });
});

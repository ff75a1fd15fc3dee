// @needs nothing @gate

import assert from "node:assert/strict";
import { Random } from "../../../support/random";
import { createReplay } from "./play";
import { type Setup, Simulator } from "./simulator";

const SEEDS = 40;

function* simulate(choose: (random: Random) => Partial<Setup>) {
  for (let seed = 1; seed <= SEEDS; seed++) {
    const random = new Random(seed);
    const chosen = choose(random);
    const style = chosen.style ?? random.pick(["compare", "scripts", "delete", "constant"]);
    const setup: Setup = {
      style,
      wiring: random.pick(["named", "own", "pool", "shared"]),
      masters: style === "compare" || style === "scripts" ? random.pick([1, 3]) : 1,
      retryMs: random.pick([0.5, 5, 10, 20]),
      crashes: random.pick([0, 0.2]),
      overruns: 0,
      from: 0,
      reads: seed % 2 ? 0 : 0.3,
      ...chosen,
    };
    const replay = createReplay(setup.masters);
    const simulator = new Simulator(setup, random, replay);
    simulator.run(2 + random.below(3), 5);
    const { holds, findings, gaps } = replay.snapshot();
    const [late = 0, deleted = 0] = ["lock-expired-in-use", "lock-released-by-other"].map(
      (id) => findings.find(({ rule }) => rule === id)?.count,
    );
    const [seen, { truth }] = [{ holds, late, deleted }, simulator];
    const label = JSON.stringify({ seed, setup, seen, truth });
    assert.deepEqual(gaps, [], label);
    assert.deepEqual(
      findings.filter(({ rule }) => rule === "lock-deadlock" || rule === "lock-unsafe"),
      [],
      label,
    );
    yield { seen, truth, label };
  }
}

describe("the replay of simulated workers", () => {
  it("counts every hold of healthy ones, and reports nothing", () => {
    for (const { seen, truth, label } of simulate(() => ({}))) assert.deepEqual(seen, truth, label);
  });

  it("reports nothing for healthy ones if it starts in the middle", () => {
    for (const { seen, label } of simulate((random) => ({ from: random.below(200) })))
      assert.equal(seen.late + seen.deleted, 0, label);
  });

  it("counts every late release that has a token", () => {
    const runs = simulate((random) => ({ style: random.pick(["compare", "scripts"]), overruns: 0.2 }));
    for (const { seen, truth, label } of runs) assert.deepEqual(seen, truth, label);
  });

  it("finds overruns that are under way at its start", () => {
    const choose = (random: Random) =>
      ({ style: "compare", overruns: 1, crashes: 0, reads: 0.3, from: random.below(200) }) as const;
    // The first three holds may have begun before the first read.
    for (const { seen, truth, label } of simulate(choose))
      assert.ok(seen.late >= truth.late - 3 && seen.late <= truth.late, label);
  });

  it("reports no more bugs than there were if releases have no token", () => {
    const runs = simulate((random) => ({ style: random.pick(["delete", "constant"]), overruns: 0.2, crashes: 0 }));
    for (const { seen, truth, label } of runs)
      assert.ok(seen.late <= truth.late && seen.deleted <= truth.deleted, label);
  });

  it("notices a blind DEL if the clients have names", () => {
    const runs = simulate((random) => ({ style: random.pick(["delete", "constant"]), wiring: "named", overruns: 0.2 }));
    // If it is unknown whether the next attempt succeeded, only the expiry is reported.
    for (const { seen, truth, label } of runs) assert.ok(truth.deleted ? seen.late > 0 : !seen.deleted, label);
  });
});

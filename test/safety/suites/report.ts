import assert from "node:assert/strict";
import { root } from "../../../src/core/address";
import type { System } from "../../../src/core/contract/system";
import { createObserver } from "../../../src/observer/observer";
import { writeProblemReport } from "../../../src/observer/problem-report";
import { NEVER } from "../../support/session";
import { type Fixture, PASSWORD, USER } from "../fixtures/fixture";
import { leaksIn } from "./leaks";

const VALUE = "4111-1111-canary-value";
const KEY = "canary-key-name";
const PROFILE = "canary-profile";

/** Bugs whose messages repeat what they were given, as JavaScript and libraries write them. */
const BUGS: readonly (() => unknown)[] = [
  () => JSON.parse(VALUE.slice(10)),
  () => BigInt(VALUE),
  () => new RegExp(`${VALUE}(`),
  () => {
    throw new Error(`Login with ${PASSWORD} failed for ${KEY}`, { cause: new TypeError(`Invalid value "${VALUE}"`) });
  },
];

/** Users paste a problem report into a public issue, and attach the log. */
export function reportSuite(system: System, fixture: () => Fixture): void {
  it("has the server's version and the stacks, but no secret, value or name", async () => {
    const login = Object.values(fixture().logins).find(({ succeeds }) => succeeds);
    const { secret = PASSWORD } = login ?? {};
    const bugs = [...BUGS];
    const faulty: System = {
      ...system,
      async open(connection, context, signal) {
        // Not every fixture has a login that succeeds.
        await context.secret("password");
        const session = await system.open(connection, context, signal);
        return Object.assign(session, { describe: async () => void bugs.shift()?.() });
      },
    };
    const connections = [{ system: system.id, ...fixture().values, ...login?.values }];
    const log: string[] = [];
    const observer = createObserver(
      {
        sources: (setting) =>
          setting === "profiles" ? [{ origin: "user", value: [{ name: PROFILE, connections }] }] : [],
        environment: {},
        timeout: () => 20_000,
        setting: (_system, _name, fallback) => fallback,
        storedSecret: async (_system, _connection, field) => (field === "password" ? secret : undefined),
        log: (line, level) => log.push(`${level} ${line}`),
      },
      [faulty],
    );
    try {
      for (const _ of BUGS)
        await assert.rejects(observer.describe(root(PROFILE, system.id), NEVER), { code: "unknown" });
      const report = await writeProblemReport(observer, [system], "Cluster Observer");
      assert.match(report, new RegExp(`- ${system.id}: connected, [A-Za-z ]*\\d+\\.\\d+`));
      assert.match(report, /Caused by TypeError\n +at .*report\.ts:\d+/);
      assert.ok(log.includes(`debug ${PROFILE}/${system.id}: connected`));
      for (const hidden of [secret, VALUE, VALUE.slice(10, 20)]) assert.deepEqual(leaksIn({ report, log }, hidden), []);
      for (const name of [KEY, PROFILE, USER, "127.0.0.1", "localhost", __dirname])
        assert.ok(!report.includes(name), name);
    } finally {
      await observer.dispose();
    }
  });
}

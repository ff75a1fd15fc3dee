import assert from "node:assert/strict";
import { freePort } from "../../../dev/servers/process";
import type { System } from "../../../src/core/contract/system";
import { Failure } from "../../../src/core/failure";
import { verbatim } from "../../../src/core/text";
import { type Fixture, PASSWORD, USER } from "../fixtures/fixture";
import { connect, leaksIn } from "./leaks";

/** A secret appears in nothing that a user can see, copy or attach to a bug report. */
export function canarySuite(system: System, fixture: () => Fixture): void {
  it("no output has the secret after a login, accepted or not", async () => {
    const logins = Object.entries(fixture().logins);
    assert.notDeepEqual(logins, []);
    for (const [title, { values, secret = PASSWORD, succeeds }] of logins) {
      const { outputs, usedSecrets } = await connect(system, { ...fixture().values, ...values }, secret);
      assert.deepEqual({ [title]: leaksIn(outputs, secret) }, { [title]: [] });
      assert.ok(usedSecrets.size, `${title}: the secret was never read`);
      assert.equal(outputs.error.length === 0, succeeds, `${title}: ${outputs.error[0] ?? "accepted"}`);
    }
  });

  it("no output has a secret from a command, accepted or not", async () => {
    const fields = system.fields.filter(({ name }) => /^\w+Command$/.test(name));
    for (const [title, { values, secret = PASSWORD, succeeds }] of Object.entries(fixture().logins)) {
      const commands = Object.fromEntries(fields.map(({ name }) => [name, ["echo", secret]]));
      const { outputs } = await connect(system, { ...fixture().values, ...values, ...commands }, "not-the-stored-one");
      assert.deepEqual({ [title]: leaksIn(outputs, secret) }, { [title]: [] });
      assert.equal(outputs.error.length === 0, succeeds, `${title}: ${outputs.error[0] ?? "accepted"}`);
    }
  });

  it("no output has the secret when the server is down", async () => {
    const { outputs } = await connect(system, fixture().valuesAt(await freePort()), PASSWORD);
    assert.notDeepEqual(outputs.error, []);
    assert.deepEqual(leaksIn(outputs, PASSWORD), []);
  });

  it("an address with a password is rejected without repeating it", () => {
    // No session has registered this one for redaction.
    const secret = "inline-5d08c6";
    const values = JSON.stringify(fixture().valuesAt(1));
    assert.equal(system.check?.(JSON.parse(values)), undefined);
    const problem = system.check?.(JSON.parse(values.replace("127.0.0.1", `${USER}:${secret}@127.0.0.1`)));
    assert.ok(problem);
    assert.deepEqual(leaksIn({ problem }, secret), []);
  });

  it("control: a leak is found in every output", async () => {
    // Hex gets past the pool's redaction.
    const leak = Buffer.from(PASSWORD).toString("hex");
    const failing: System = {
      ...system,
      endpoint: () => leak,
      async open(_connection, { log, sent }) {
        log(leak);
        sent?.begin("localhost:1", leak)({ outcome: "refused" });
        throw new Failure({ code: "authentication", what: verbatim(leak) });
      },
    };
    const { outputs } = await connect(failing, fixture().values, PASSWORD);
    assert.deepEqual(leaksIn(outputs, PASSWORD), ["log", "error", "state", "connectionTest", "sent", "endpoint"]);

    const describe = async () => [{ label: verbatim("Login"), value: verbatim(btoa(`${USER}:${PASSWORD}`)) }];
    const revealing: System = {
      ...system,
      open: async (...args) => Object.assign(await system.open(...args), { describe }),
    };
    assert.deepEqual(leaksIn((await connect(revealing, fixture().values, PASSWORD)).outputs, PASSWORD), ["rows"]);
  });
}

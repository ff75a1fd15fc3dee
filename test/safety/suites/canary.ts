import assert from "node:assert/strict";
import { inspect } from "node:util";
import { freePort } from "../../../dev/servers/process";
import { runConnectionTest } from "../../../src/connections/connection-test/run-test";
import { SessionPool } from "../../../src/connections/session-pool";
import { root } from "../../../src/core/address";
import type { Connection, Session, System, Values } from "../../../src/core/contract/system";
import { Failure } from "../../../src/core/failure";
import { verbatim } from "../../../src/core/text";
import { NEVER } from "../../support/session";
import { type Fixture, PASSWORD, USER } from "../fixtures/fixture";

const TIMEOUT_MS = 20_000;

/** A secret appears in nothing that a user can see, copy or attach to a bug report. */
export function canarySuite(system: System, fixture: () => Fixture): void {
  it("no output has the secret after a login, accepted or not", async () => {
    const logins = Object.entries(fixture().logins);
    assert.notDeepEqual(logins, []);
    for (const [title, { values, secret = PASSWORD, succeeds }] of logins) {
      const { outputs, usedSecret } = await connect(system, { ...fixture().values, ...values }, secret);
      assert.deepEqual({ [title]: leaksIn(outputs, secret) }, { [title]: [] });
      assert.ok(usedSecret, `${title}: the secret was never read`);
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

/** Browses the root and runs the connection test, with `secret` in every secret field. */
async function connect(system: System, values: Values, secret: string) {
  const log: string[] = [];
  const rows: unknown[] = [];
  const error: unknown[] = [];
  const connectionTest: unknown[] = [];
  let usedSecret = false;
  const profile = { id: "p", name: "P", access: "edit" } as const;
  const connection: Connection = { profile, name: system.id, system: system.id, values };
  const pool = new SessionPool([system], {
    timeout: () => TIMEOUT_MS,
    setting: (_system, _name, fallback) => fallback,
    async secret() {
      usedSecret = true;
      return secret;
    },
    log: (line) => log.push(line),
  });
  pool.configure([connection]);
  const address = root(profile.id, system.id);
  const run = <T>(signal: AbortSignal, call: (session: Session, signal: AbortSignal) => Promise<T>) =>
    pool.run(address, signal, call);
  try {
    await run(NEVER, async (session, signal) => {
      rows.push(await session.children(address, { limit: 10 }, signal));
      rows.push(await session.describe(address, signal));
    }).catch((thrown: unknown) => error.push(thrown, JSON.stringify(thrown)));
    const state = pool.state(connection);
    const access = () => pool.access(address);
    for await (const step of runConnectionTest({ system, connection, timeout: TIMEOUT_MS, access, run }, NEVER))
      connectionTest.push(step);
    const sent = pool.sent(connection).after(0);
    return {
      usedSecret,
      outputs: { log, rows, error, state, connectionTest, sent, endpoint: system.endpoint(values) },
    };
  } finally {
    await pool.dispose();
  }
}

/** The names of the outputs that contain the start of the secret as text, hex or base64. */
function leaksIn(outputs: Readonly<Record<string, unknown>>, secret: string): readonly string[] {
  const start = Buffer.from(secret).subarray(0, 12);
  // Base64 encodes groups of three bytes, and the secret may begin anywhere in a group.
  const base64 = [0, 1, 2].map((skip) => start.toString("base64", skip, skip + 9));
  const forms = [start.toString(), start.toString("hex"), ...base64];
  return Object.keys(outputs).filter((name) => {
    const dump = inspect(outputs[name], { depth: 20, showHidden: true, maxArrayLength: null, maxStringLength: null });
    // A Buffer is printed as hex with spaces.
    return forms.some((form) => dump.replaceAll(" ", "").includes(form));
  });
}

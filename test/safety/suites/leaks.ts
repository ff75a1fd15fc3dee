import { inspect } from "node:util";
import { runConnectionTest } from "../../../src/connections/connection-test/run-test";
import { SessionPool } from "../../../src/connections/session-pool";
import { root } from "../../../src/core/address";
import type { Connection, Session, System, Values } from "../../../src/core/contract/system";
import { NEVER } from "../../support/session";

const TIMEOUT_MS = 20_000;

/** Browses the root and runs the connection test, with `secret` in every secret field. */
export async function connect(system: System, values: Values, secret: string) {
  const log: string[] = [];
  const rows: unknown[] = [];
  const error: unknown[] = [];
  const connectionTest: unknown[] = [];
  const usedSecrets = new Set<string>();
  const profile = { id: "p", name: "P", access: "edit" } as const;
  const connection: Connection = { profile, name: system.id, system: system.id, values };
  const pool = new SessionPool([system], {
    timeout: () => TIMEOUT_MS,
    setting: (_system, _name, fallback) => fallback,
    assertAllowed: () => {},
    async secret(_system, _connection, field) {
      usedSecrets.add(field);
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
      usedSecrets,
      outputs: { log, rows, error, state, connectionTest, sent, endpoint: system.endpoint(values) },
    };
  } finally {
    await pool.dispose();
  }
}

/** The names of the outputs that contain the start of the secret as text, hex or base64. */
export function leaksIn(outputs: Readonly<Record<string, unknown>>, secret: string): readonly string[] {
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

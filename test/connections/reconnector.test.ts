// The server is a fake, so that an hour can pass, and it can be on another machine.
import assert from "node:assert/strict";
import { getOutage } from "../../src/connections/connection-state";
import { Reconnector } from "../../src/connections/reconnector";
import { SessionPool } from "../../src/connections/session-pool";
import { root } from "../../src/core/address";
import type { Connection, Session, Values } from "../../src/core/contract/system";
import { Failure, type FailureCode } from "../../src/core/failure";
import { verbatim } from "../../src/core/text";
import { redis } from "../../src/systems/redis/system";
import { ManualClock } from "../support/manual-clock";
import { NEVER } from "../support/session";

const ADDRESS = root("dev", "redis");
const HOUR = 3_600_000;
const createFailure = (code: FailureCode) => new Failure({ code, what: verbatim(code) });

async function connect(code: FailureCode | undefined, values: Values = {}, isProduction = false) {
  const clock = new ManualClock(0);
  const world = { code, isVisible: true, seconds: [] as number[], events: [] as string[] };
  const check = async () => {
    world.seconds.push(clock.now() / 1_000);
    if (world.code) throw createFailure(world.code);
    return [];
  };
  const open = () => check().then(() => ({ check, close: async () => {} }) as unknown as Session);
  const pool = new SessionPool([{ ...redis, open }], {
    timeout: () => HOUR,
    setting: (_system, _name, fallback) => fallback,
    assertAllowed: () => {},
    secret: async () => undefined,
    log: () => {},
    isProduction: () => isProduction,
  });
  const profile = { id: "dev", name: "dev", access: "observe" } as const;
  const connection: Connection = {
    profile,
    name: "redis",
    system: "redis",
    values: { url: "redis://localhost", ...values },
  };
  pool.configure([connection]);
  const retries: Connection[] = [];
  const reconnector = new Reconnector(pool, clock, (one) => retries.push(one));
  reconnector.addViewer(() => world.isVisible);
  await pool.run(ADDRESS, NEVER, async () => {}).catch(() => {});
  pool.onDidChange(() => world.events.push(pool.state(connection).state));
  pool.onServerEvent(({ kind }) => world.events.push(kind));
  const failRequest = (own: FailureCode) =>
    pool.run(ADDRESS, NEVER, () => Promise.reject(createFailure(own))).catch(() => {});
  return {
    clock,
    world,
    pool,
    connection,
    reconnector,
    retries,
    failRequest,
    getKind: () => getOutage(pool.state(connection))?.kind,
  };
}

describe("Reconnector", () => {
  it("tries a local server every few seconds without a flicker, and says once that it is back", async () => {
    const { clock, world, getKind, retries } = await connect("refused");
    await clock.pass(12_000);
    assert.deepEqual([world.seconds, world.events, getKind()], [[0, 3, 6, 9, 12], [], "notRunning"]);
    assert.equal(retries.length, 4);
    world.code = undefined;
    await clock.pass(3_000);
    assert.deepEqual([world.events, clock.pending], [["connected", "returned"], []]);
  });

  for (const [name, values, isProduction, kind] of [
    ["on another machine", { url: "redis://cache.invalid" }, false, "remote"],
    ["behind a proxy", { proxy: "socks5://localhost:1080" }, false, "remote"],
    ["of production behind a local port", {}, true, "remote"],
    ["whose password comes from a command", { passwordCommand: ["pass"] }, false, "notRunning"],
  ] as const)
    it(`tries a server ${name} ever more rarely`, async () => {
      const { clock, world, getKind } = await connect("refused", values, isProduction);
      await clock.pass(1_000_000);
      assert.deepEqual([world.seconds, getKind()], [[0, 5, 15, 35, 75, 155, 315, 615, 915], kind]);
    });

  it("tries only while a view is visible", async () => {
    const { clock, world, reconnector } = await connect("refused");
    world.isVisible = false;
    await clock.pass(HOUR);
    world.isVisible = true;
    reconnector.update();
    await clock.pass(0);
    assert.deepEqual(world.seconds, [0, 3_600]);
  });

  for (const code of ["authentication", "tls", "denied", "protocol"] as const)
    it(`stops at the first failure “${code}” of a server that has started`, async () => {
      const { clock, world, getKind } = await connect("refused");
      world.code = code;
      await clock.pass(HOUR);
      assert.deepEqual([world.seconds, getKind()], [[0, 3], undefined]);
    });

  it("stops after Disconnect", async () => {
    const { clock, world, pool, connection } = await connect("refused");
    await pool.close(connection);
    await clock.pass(HOUR);
    assert.deepEqual(world.seconds, [0]);
  });

  it("calls a server not running only after a check, and takes no cached answer for its return", async () => {
    const { clock, world, pool, failRequest, getKind } = await connect(undefined);
    world.code = "refused";
    await failRequest("refused");
    assert.equal(getKind(), undefined);
    await clock.pass(0);
    await pool.run(ADDRESS, NEVER, async () => "cached");
    assert.equal(getKind(), "notRunning");
  });

  it("lets no view repeat a request that was only too slow", async () => {
    const { clock, world, failRequest } = await connect(undefined);
    await failRequest("timeout");
    await clock.pass(HOUR);
    assert.deepEqual(world.events, ["failed", "connected"]);
  });

  it("slows down if a view's request fails again after each check", async () => {
    const { clock, world, pool, failRequest } = await connect(undefined);
    pool.onServerEvent(() => void failRequest("closed"));
    await failRequest("closed");
    await clock.pass(200_000);
    assert.deepEqual(world.seconds, [0, 0, 10, 30, 70, 150]);
  });
});

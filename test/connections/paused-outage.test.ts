// The server and the engine are fakes, so that no timeout has to pass.
import assert from "node:assert/strict";
import { getOutage, getPausedContainers } from "../../src/connections/connection-state";
import type { Containers } from "../../src/connections/containers/containers";
import { SessionPool } from "../../src/connections/session-pool";
import { root } from "../../src/core/address";
import type { Server } from "../../src/core/contract/server";
import type { Connection, Session } from "../../src/core/contract/system";
import { Failure, type FailureCode } from "../../src/core/failure";
import { verbatim } from "../../src/core/text";
import { redis } from "../../src/systems/redis/system";
import { type ContainerSpec, toContainers } from "../support/containers/engine-forms";
import { eventually, TIMEOUT_MS } from "../support/eventually";
import { NEVER } from "../support/session";

const ADDRESS = root("dev", "redis");
const PAUSED: ContainerSpec = { name: "cache", state: "paused", ports: { 6379: 6379 } };

async function connect(containers: readonly ContainerSpec[], ports = [6379]) {
  const world = { containers, isSilent: false, events: [] as string[] };
  const fail = (code: FailureCode) => Promise.reject(new Failure({ code, what: verbatim(code) }));
  const check = async () => (world.isSilent ? fail("timeout") : []);
  const open = async () => ({ check, close: async () => {} }) as unknown as Session;
  const servers = () => ports.map((port) => ({ host: "LocalHost", port }) as Server);
  const engine = { maker: "Docker", list: async () => toContainers(...world.containers) };
  const pool = new SessionPool([{ ...redis, open, servers }], {
    timeout: () => TIMEOUT_MS,
    setting: (_system, _name, fallback) => fallback,
    assertAllowed: () => {},
    secret: async () => undefined,
    log: () => {},
    containerRoutes: { timeout: () => TIMEOUT_MS, loadContainers: async () => ({ engine }) as unknown as Containers },
  });
  const profile = { id: "dev", name: "dev", access: "observe" } as const;
  const connection: Connection = { profile, name: "redis", system: "redis", values: { url: "redis://localhost" } };
  pool.configure([connection]);
  await pool.check(ADDRESS, NEVER);
  world.isSilent = true;
  const describeState = () => {
    const state = pool.state(connection);
    return getPausedContainers(state)?.join() ?? getOutage(state)?.kind ?? state.state;
  };
  pool.onDidChange(() => world.events.push(describeState()));
  pool.onServerEvent(({ kind }) => world.events.push(kind));
  /** The fakes wait for nothing, so the lookup has ended in the next turn of the event loop. */
  async function failRequest(code: FailureCode): Promise<void> {
    await assert.rejects(
      pool.run(ADDRESS, NEVER, () => fail(code)),
      { code },
    );
    await new Promise(setImmediate);
  }
  return { world, pool, describeState, failRequest };
}

describe("a server at a typed address whose container is paused", () => {
  it("is called so from the first failed request until it responds, without a flicker", async () => {
    const { world, pool, describeState, failRequest } = await connect([PAUSED]);
    await failRequest("timeout");
    assert.equal(describeState(), "cache");
    await pool.run(ADDRESS, NEVER, async () => "from a cache");
    await failRequest("unreachable");
    world.isSilent = false;
    await pool.run(ADDRESS, NEVER, async () => "from the server");
    await eventually(async () => assert.deepEqual(world.events, ["failed", "cache", "connected", "returned"]));
  });

  it("is no longer called so if it stays silent in a running container, or is stopped", async () => {
    for (const [code, kind] of [
      ["timeout", "notReady"],
      ["refused", "notRunning"],
    ] as const) {
      const { world, failRequest } = await connect([PAUSED]);
      await failRequest("timeout");
      world.containers = [{ ...PAUSED, state: "running" }];
      await failRequest(code);
      assert.deepEqual(world.events, ["failed", "cache", kind]);
    }
  });

  it("does not make its cluster paused while another node runs", async () => {
    const { world, failRequest } = await connect([PAUSED, { name: "other", ports: { 6379: 6380 } }], [6379, 6380]);
    await failRequest("timeout");
    assert.deepEqual(world.events, ["failed"]);
  });
});

import assert from "node:assert/strict";
import { Duplex } from "node:stream";
import type { Dial } from "../../../src/core/contract/server";
import type { Values } from "../../../src/core/contract/system";
import { Coordinators } from "../../../src/systems/cassandra/client/coordinators";
import { select } from "../../../src/systems/cassandra/client/select";
import { connectionSchema, declaredServers } from "../../../src/systems/cassandra/fields";
import { NEVER, say } from "../../support/session";

const SERVERS = ["a:1", "b:1", "c:1"];

const READY = Buffer.from("840000000200000000", "hex");
/** One empty cell, and the paging state `state`. */
const PAGE = Buffer.from("84000000080000001d0000000200000006000000010000000573746174650000000100000000", "hex");

/** Coordinators over servers in memory, with a clock that the test sets. */
function simulate(more: Values) {
  const values = { servers: SERVERS, ...more };
  const world = {
    now: 0,
    dead: new Set<string>(),
    dials: [] as string[],
    queries: [] as string[],
    last: Buffer.alloc(0),
  };
  const dial = async ({ host }: { readonly host: string }) => {
    world.dials.push(host);
    if (world.dead.has(host)) throw Object.assign(new Error("refused"), { code: "ECONNREFUSED" });
    return new Duplex({
      read() {},
      write(frame: Buffer, _, done) {
        const isQuery = frame[4] === 0x07;
        if (world.dead.has(host)) return done(Object.assign(new Error("reset"), { code: "ECONNRESET" }));
        if (isQuery) world.queries.push(host);
        world.last = Buffer.from(frame);
        this.push(isQuery ? PAGE : READY);
        done();
      },
    });
  };
  const options = { servers: declaredServers(values), user: undefined, password: async () => "", sent: undefined };
  const client = new Coordinators({ ...options, dial: dial as unknown as Dial, timeout: () => 60_000 }, values, {
    now: () => world.now,
  });
  const page = (keyspace = "shop", after?: Uint8Array) =>
    select(client, { keyspace, table: "t", columns: ['"c"'] }, { rows: 1, bytes: 100 }, NEVER, after);
  /** The servers that were dialed and that responded during some reads. */
  const read = async (times: number, keyspace?: string) => {
    for (let i = 0; i < times; i++) await page(keyspace);
    return { dials: world.dials.splice(0).join(""), queries: [...world.queries.splice(0)].sort().join("") };
  };
  return { world, page, read };
}

describe("Cassandra's coordinators", () => {
  it("skip a dead server for longer and longer, and take it back", async () => {
    const { world, read } = simulate({ balance: "round-robin" });
    world.dead.add("b");
    assert.deepEqual(await read(6), { dials: "abc", queries: "aaaccc" });
    const dialsAt = async (now: number) => {
      world.now = now;
      return (await read(6)).dials;
    };
    assert.deepEqual([await dialsAt(4_999), await dialsAt(5_000), await dialsAt(14_999)], ["", "b", ""]);
    world.dead.clear();
    assert.equal(await dialsAt(15_000), "b");
    assert.equal((await read(6)).queries, "aabbcc");
  });

  it("try skipped servers if no other is left, but never one with the weight 0", async () => {
    const { world, read } = simulate({ balance: "weighted", weights: { "a:1": "0" } });
    world.dead = new Set(["b", "c"]);
    await assert.rejects(read(1), { code: "refused" });
    world.dead.delete("c");
    assert.equal((await read(2, "system")).queries, "cc");
  });

  it("read the tables that differ between nodes from one server", async () => {
    const { world, read } = simulate({ balance: "round-robin" });
    assert.equal((await read(3, "system_views")).queries, "aaa");
    world.dead.add("a");
    assert.equal((await read(2, "system")).queries, "bb");
    world.dead.clear();
    world.now = 100_000;
    assert.equal((await read(2, "system")).queries, "bb");
  });

  it("find weights by the listed address, not the mapped one", async () => {
    const { read } = simulate({ balance: "weighted", weights: { "a:1": "2" }, hostMap: { a: "m" } });
    assert.equal((await read(4)).queries, "bcmm");
  });

  it("send the server's own paging state, also after `balance` was removed", async () => {
    const { next } = await simulate({ balance: "random" }).page();
    const { world, page } = simulate({});
    assert.equal(Buffer.from((await page("shop", next)).next ?? []).toString(), "state");
    assert.equal(world.last.subarray(-9).toString(), "\0\0\0\x05state");
  });

  it("refuse weights that have no effect or leave no server", () => {
    const problem = (weights: Record<string, string>) =>
      say(connectionSchema.check?.({ servers: SERVERS, balance: "weighted", weights })?.why);
    assert.equal(problem({ "A:1": "0", "b:1": "2" }), "");
    assert.match(problem({ "d:1": "2" }), /names d:1/);
    assert.match(problem({ "a:1": "0", "b:1": "0", "c:1": "0" }), /at least one server/);
    assert.match(problem({ "a:1": "-1" }), /must map/);
  });
});

// @needs own:redis @gate

import assert from "node:assert/strict";
import * as fc from "fast-check";
import type { DiscoverRequest, Discovery, ScanFilter } from "../../../../src/core/contract/locks";
import type { Session } from "../../../../src/core/contract/system";
import { isComplete } from "../../../../src/core/coverage";
import { globber } from "../../../../src/core/names/matcher";
import { NEVER, say } from "../../../support/session";
import { monitored } from "../monitored";
import { opened } from "../opened";
import { type OwnServer, ownServer, writer } from "../own-server";
import { locksOf, masters, openedOn, stopAll } from "./masters";

const NOTHING: ScanFilter = { name: () => "no", shape: () => false };

/** Steps until the round is complete. */
async function round(session: Session, request: Partial<DiscoverRequest>): Promise<readonly Discovery[]> {
  const steps: Discovery[] = [];
  let cursor: string | undefined;
  do {
    const step = await locksOf(session).discover(
      { patterns: [], filter: NOTHING, budget: 1_000, ...request, ...(cursor === undefined ? {} : { cursor }) },
      NEVER,
    );
    steps.push(step);
    cursor = step.cursor;
  } while (cursor !== undefined);
  return steps;
}

const namesIn = (steps: readonly Discovery[]): readonly string[] =>
  [...new Set(steps.flatMap(({ names }) => names.map(({ name }) => Buffer.from(name).toString())))].sort();

describe("finding locks by their names", () => {
  let server: OwnServer;
  let session: Session;
  let client: ReturnType<typeof writer>;

  before(async () => {
    server = await ownServer();
    client = writer(server);
    const pipeline = client.pipeline();
    for (let index = 0; index < 20_000; index++) pipeline.set(`other:${index}`, "x");
    for (let index = 0; index < 30; index++) pipeline.set(`locks:${index}`, "token", "PX", 600_000);
    pipeline.hset("mutex:hash", "u:1", "1");
    pipeline.set("mutex:endless", "token");
    pipeline.set("mutex:long", "x".repeat(1_000), "PX", 600_000);
    pipeline.xadd("mutex:stream", "*", "f", "1");
    await pipeline.exec();
    session = await opened({ url: server.url });
  });
  after(async () => {
    client?.disconnect();
    await session?.close();
    await server?.stop();
  });

  it("finds all that match one pattern or several, step by step, and says how far it came", async () => {
    const expected = Array.from({ length: 30 }, (_, index) => `locks:${index}`).sort();
    for (const patterns of [["locks:*"], ["locks:1*", "locks:[^1]*"]]) {
      const steps = await round(session, { patterns });
      assert.deepEqual(namesIn(steps), expected);
      assert.ok(steps.length > 5 && steps.length < 40, `${steps.length}`);
      const [first, last] = [steps[0]?.coverage, steps.at(-1)?.coverage];
      assert.ok(first && last);
      assert.equal(isComplete(first), false);
      assert.ok(first.read >= 1_000 && first.read < 5_000, `${first.read}`);
      assert.deepEqual([isComplete(last), last.read, last.of], [true, 20_034, 20_034]);
      assert.equal(say(last.text), "Scanned 20,034 keys.");
    }
  });

  it("looks closer only at names that are worth it", async () => {
    const asked: string[] = [];
    const filter: ScanFilter = {
      name: (name) => {
        const text = Buffer.from(name).toString();
        return text.startsWith("locks:") ? "lock" : text.startsWith("mutex:") ? "look" : "no";
      },
      shape: ({ name, type, length, ttl }) => {
        asked.push(`${Buffer.from(name)} ${type} ${length} ${ttl === null ? "no end" : ttl > 0}`);
        return length < 100 && type !== "other";
      },
    };
    const steps: Discovery[] = [];
    const commands = await monitored(server, async () => {
      steps.push(...(await round(session, { filter, budget: 100_000 })));
    });
    assert.deepEqual(asked.sort(), [
      "mutex:endless string 5 no end",
      "mutex:hash hash 1 no end",
      "mutex:long string 1000 true",
      "mutex:stream other 0 no end",
    ]);
    assert.deepEqual(
      namesIn(steps).filter((name) => name.startsWith("mutex:")),
      ["mutex:endless", "mutex:hash"],
    );
    assert.equal(namesIn(steps).length, 32);
    const count = (name: string) => commands.filter(([word = ""]) => word.toUpperCase() === name).length;
    assert.deepEqual([count("TYPE"), count("PTTL")], [4, 4]);
  });

  it("begins anew with a cursor that is none of its own", async () => {
    for (const cursor of ["", "7", "null", "[]", '{"at":null}', '{"at":{},"scanned":"x"}']) {
      const step = await locksOf(session).discover(
        { patterns: ["locks:*"], filter: NOTHING, budget: 1e6, cursor },
        NEVER,
      );
      assert.equal(step.names.length, 30, cursor);
    }
  });

  it("matches names as the server does", async () => {
    const own = writer(server, 1);
    const piece = fc.constantFrom("a", "b", "c", "*", "?", "[ab]", "[^a]", "[a-c]", "\\*", "-", "]", "[", "^", "\\");
    const name = fc.array(fc.constantFrom("a", "b", "c", "*", "-", "]", "[", "^", "\\"), { maxLength: 6 });
    await fc.assert(
      fc.property(
        fc.array(piece, { maxLength: 6 }),
        fc.array(name, { minLength: 1, maxLength: 20 }),
        async (p, names) => {
          await own.flushdb();
          const all = [...new Set(names.map((letters) => letters.join("")))];
          await own.mset(...all.flatMap((key) => [key, "1"]));
          const pattern = p.join("");
          const [, found] = await own.scan(0, "MATCH", pattern, "COUNT", 1_000);
          const matching = globber(Buffer.from(pattern));
          assert.deepEqual(all.filter((key) => matching(Buffer.from(key))).sort(), [...found].sort(), pattern);
        },
      ),
      { numRuns: 300 },
    );
    own.disconnect();
  });
});

describe("finding locks in several databases", () => {
  let server: OwnServer;
  let session: Session;
  after(async () => {
    await session?.close();
    await server?.stop();
  });

  it("covers more of them than are scanned at a time, and the small ones before a large one", async () => {
    server = await ownServer(["--databases", "40"]);
    const client = writer(server);
    const writes = client.pipeline();
    for (let index = 0; index < 10_000; index++) writes.set(`other:${index}`, "x");
    for (let db = 0; db < 40; db++) writes.select(db).set("locks:job", "token");
    await writes.exec();
    client.disconnect();
    session = await opened({ url: server.url });
    const steps = await round(session, { patterns: ["locks:*"] });
    const databases = (some: readonly Discovery[]) =>
      new Set(some.flatMap(({ names }) => names.map(({ database }) => database)));
    assert.equal(databases(steps).size, 40);
    assert.ok(steps.length > 3 && databases(steps.slice(0, 3)).size >= 39);
    assert.equal(say(steps.at(-1)?.coverage.text), "Scanned 10,040 keys in 40 databases.");
  });
});

describe("finding locks on several masters", () => {
  it("finds each once, whatever the number of masters that have it, and says which did not answer", async () => {
    const three = await masters(3);
    for (const [index, server] of three.entries()) {
      const client = writer(server);
      await client.mset("locks:all", "1", `locks:${index}`, "1");
      client.disconnect();
    }
    const session = await openedOn(three);
    const [step] = await round(session, { patterns: ["locks:*"], budget: 100_000 });
    assert.deepEqual(step?.names.map(({ name }) => Buffer.from(name).toString()).sort(), [
      "locks:0",
      "locks:1",
      "locks:2",
      "locks:all",
    ]);
    assert.deepEqual(step && isComplete(step.coverage), true);
    await three[1]?.end();
    const [without] = await round(session, { patterns: ["locks:*"], budget: 100_000 });
    assert.deepEqual(namesIn(without ? [without] : []), ["locks:0", "locks:2", "locks:all"]);
    assert.equal(without && isComplete(without.coverage), false);
    assert.match(say(without?.coverage.text), /servers that did not respond: 1/);
    await session.close();
    await stopAll(three);
  });
});

// @needs own:redis

import assert from "node:assert/strict";
import type { Redis } from "ioredis";
import type { ScanFilter } from "../../../src/core/contract/locks";
import type { Session } from "../../../src/core/contract/system";
import { isComplete } from "../../../src/core/coverage";
import { NEVER, say } from "../../support/session";
import { locksOf } from "./locks/masters";
import { allRows, database, details, firstPage, opened, partialText, rowsOf } from "./opened";
import { type OwnServer, ownServer, writer } from "./own-server";

const USUAL = 500;

// Whoever may write one key must not be able to hide all the others.
describe("keys of a real Redis whose names are very long", () => {
  let server: OwnServer;
  let client: Redis;
  let session: Session;

  before(async () => {
    server = await ownServer(["--save", ""]);
    client = writer(server);
  });

  beforeEach(async () => {
    await client.flushdb();
    for (let index = 0; index < USUAL; index++) await client.set(`lock:${index}`, "token", "PX", 600_000);
    session = await opened({ url: server.url }, { timeout: 60_000 });
  });

  afterEach(() => session.close());

  after(async () => {
    client?.disconnect();
    await server?.stop();
  });

  /** Names that are found as locks. */
  const discovered = async () => {
    const names = new Set<string>();
    let cursor: string | undefined;
    for (;;) {
      const filter: ScanFilter = { name: () => "lock", shape: () => true };
      const request = { patterns: ["lock:*"], filter, budget: 100_000, ...(cursor === undefined ? {} : { cursor }) };
      const step = await locksOf(session).discover(request, NEVER);
      for (const { name } of step.names) names.add(Buffer.from(name).toString());
      cursor = step.cursor;
      if (cursor === undefined) return { names, coverage: step.coverage };
    }
  };

  it("are shown by their beginning, with their length, beside all the others", async () => {
    for (let index = 0; index < 1_000; index++) await client.set(`${"x".repeat(100_000)}${index}`, "");
    await client.set(`lock:${"y".repeat(20_000)}`, "");
    const page = await firstPage(session, database(0));
    assert.equal(isComplete(page.coverage), true);
    const [usual, long, ...others] = page.nodes;
    assert.deepEqual(others, []);
    assert.deepEqual([usual?.label, details(usual)], ["lock:", `${USUAL + 1} keys`]);
    assert.deepEqual([long?.label, long?.readable], [`${"x".repeat(99)}…`, false]);
    assert.equal(details(long), "1,000 keys with names of up to 97.7 KB");
    assert.ok(long && say((await session.describe(long.address, NEVER))[0]?.value).startsWith("Names of 8 KB or more"));
    const rows = rowsOf(await allRows(session, usual?.address ?? database(0), { limit: 100 }));
    assert.deepEqual([rows.length, rows.at(-1)], [USUAL + 1, `${"y".repeat(99)}…: name of 19.5 KB`]);
    assert.equal((await discovered()).names.size, USUAL + 1);
  });

  it("are left out, and that is said, where an answer cannot hold one", async () => {
    await client.set(`lock:${Buffer.alloc(70 * 1024 * 1024, "x")}`, "");
    const page = await firstPage(session, database(0));
    assert.equal(partialText(page).split(";")[0], "A key name is larger than 64 MB and was not read");
    const rows = await allRows(session, page.nodes[0]?.address ?? database(0), { limit: 100 });
    assert.ok(rows.length > USUAL - 25, `${rows.length}`);
    const { names, coverage } = await discovered();
    assert.ok(names.size > USUAL - 25, `${names.size}`);
    assert.equal(isComplete(coverage), false);
    assert.match(say(coverage.text), /^Scanned \d+ of about 501 keys\. A key name is larger/);
  });
});

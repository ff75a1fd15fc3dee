// @needs own:mongodb conda

import assert from "node:assert/strict";
import { condaCommand } from "../../../dev/servers/conda";
import { startMongodb, tellMongodb } from "../../../dev/servers/neighbours/mongodb";
import { shopCommands } from "../../../dev/servers/neighbours/mongodb-shop";
import { type OwnNeighbour, startOwn, stopIn } from "../../../dev/servers/neighbours/neighbour";
import { child, root } from "../../../src/core/address";
import type { Session } from "../../../src/core/contract/system";
import { compileFilter } from "../../../src/features/search/filter";
import { mongodb } from "../../../src/systems/mongodb/system";
import { keepsTheContract } from "../../support/contract";
import { healthOf } from "../../support/health";
import { facts, NEVER, openSystem, say, using } from "../../support/session";
import { judgeMongodbPaging } from "./paging";

const SHOP = child(root("p", "mongodb"), "shop");
const suite = condaCommand() ? describe : describe.skip; // without conda, there is no other version than the machine's own

suite("MongoDB 4.2", () => {
  let server: OwnNeighbour;
  let session: Session;

  before(async () => {
    server = await startOwn({ id: "mongodb", start: (place) => startMongodb(place, [], "4.2") });
    await tellMongodb(server.port, "shop", ...shopCommands(1_800_000_000_000));
    session = await openSystem(mongodb, "mongodb", { url: `mongodb://127.0.0.1:${server.port}` }, { access: "edit" });
  });

  after(async () => {
    await session?.close();
    await server?.stop();
  });

  keepsTheContract(() => session, child(SHOP, "customers"));

  it("is shown, filtered and changed like a new one", async () => {
    assert.deepEqual(facts((await session.check(NEVER)).slice(0, 2)), {
      Server: "MongoDB 4.2.15",
      Role: "single server",
    });
    const rows = await session.children(SHOP, { limit: 9 }, NEVER);
    assert.deepEqual(rows.nodes.map(({ label }) => label).slice(0, 5), [
      "customers",
      "events",
      "orders",
      "products",
      "returns",
    ]);
    for (const name of ["orders", "returns"]) {
      const request = { limit: 3, filter: '{ status: "returned" }' };
      const first = await session.children(child(SHOP, name), request, NEVER);
      const { nodes } = await session.children(child(SHOP, name), { ...request, cursor: first.next }, NEVER);
      const labels = [...first.nodes, ...nodes].map(({ label }) => label);
      assert.deepEqual([...new Set(labels)].sort(), labels);
      assert.equal(labels.length, 6);
    }
    const target = child(SHOP, "customers", "C-2001");
    const { bytes } = await session.read(target, { offset: 0, length: 1e6 }, NEVER);
    const content = Buffer.from(Buffer.from(bytes).toString().replace("王芳", "王方"));
    const outcome = await (await session.edits?.write?.(target, content, bytes, NEVER))?.apply(() => {}, NEVER);
    assert.deepEqual([outcome?.done.length, outcome?.failed], [1, []]);
  });

  it("checks conditions, and explains a query", async () => {
    const search = async (expression: string, statement?: string) =>
      (await session.search?.search(
        child(SHOP, "customers"),
        { filter: compileFilter({ expression }), limit: 9, statement },
        NEVER,
      )) ?? assert.fail();
    const { coverage } = await search("_id = C-2001 or absent.n = 7");
    assert.equal(coverage.isNarrowed, true);
    const { table } = await search("", '{ _id: "C-2001" }');
    assert.deepEqual(table?.facts.map(say), ["1 document matches", "Index _id_ used"]);
  });

  it("gives the rows of one read in pages", () => judgeMongodbPaging(`mongodb://127.0.0.1:${server.port}`, 4));

  it("has a health", async () => {
    const { summary, missing } = await healthOf(session);
    assert.deepEqual([summary, missing], ["Available, tolerates 0 failures", []]);
  });

  it("takes the login of a user", async () => {
    const password = "a password";
    await tellMongodb(server.port, "admin", { createUser: "ann", pwd: password, roles: ["root"] });
    await stopIn(server.dir);
    await startMongodb(server, ["--auth"], "4.2");
    for (const query of ["", "?authMechanism=SCRAM-SHA-1"]) {
      const values = { url: `mongodb://127.0.0.1:${server.port}/${query}`, user: "ann" };
      await using(openSystem(mongodb, "mongodb", values, { secrets: { password } }), async (other) =>
        assert.deepEqual(facts((await other.rights?.(NEVER)) ?? []).User, "ann (admin)"),
      );
    }
  });
});

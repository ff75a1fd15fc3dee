// @needs own:zookeeper

import assert from "node:assert/strict";
import type { Holder } from "../../../dev/servers/locks/holder";
import { type OwnNeighbour, startOwn } from "../../../dev/servers/neighbours/neighbour";
import { curatorHolder, zookeeper } from "../../../dev/servers/neighbours/zookeeper";
import { child, root } from "../../../src/core/address";
import { SentLog } from "../../../src/core/contract/sent";
import type { Session } from "../../../src/core/contract/system";
import { expandLevel } from "../../support/polled-level";
import { NEVER, using } from "../../support/session";
import { open, zkCli } from "./tools";

const many = child(root("p", "zookeeper"), "many");

describe("a znode with 100,000 children", () => {
  let server: OwnNeighbour;
  let session: Session;
  let holder: Holder;

  before(async () => {
    server = await startOwn(zookeeper);
    holder = await curatorHolder(server);
    await holder.ask("w", "create", "/many", "PERSISTENT", "");
    await holder.ask("w", "many", "/many", 100_000);
    session = await open(server);
  });

  after(async () => {
    await session?.close();
    await holder?.kill();
    await server?.stop();
  });

  it("is not listed again by a tree, however few rows it shows", async () => {
    for (const filter of [undefined, "*99999"])
      assert.equal(await (await expandLevel(session, many, filter)).probe(), "never");
  });

  it("shows the first ones at once, and any other by its name", async () => {
    const page = await session.children(many, { limit: 500 }, NEVER);
    assert.deepEqual([page.nodes.length, page.nodes[499]?.label, page.left], [500, "n000499", 99_500]);
    const next = await session.children(many, { limit: 2, cursor: page.next }, NEVER);
    assert.deepEqual(
      next.nodes.map(({ label }) => label),
      ["n000500", "n000501"],
    );
    const filtered = await session.children(many, { limit: 500, filter: "*99999" }, NEVER);
    assert.deepEqual(
      filtered.nodes.map(({ label }) => label),
      ["n099999"],
    );
  });

  it("is listed once for all its pages, whatever else is looked at meanwhile", async () => {
    const sent = new SentLog();
    await using(open(server, { sent }), async (other) => {
      const { next } = await other.children(many, { limit: 1 }, NEVER);
      for (let at = 0; at < 10; at++) await other.children(child(many, `n00000${at}`), { limit: 1 }, NEVER);
      await other.children(many, { limit: 1, cursor: next }, NEVER);
    });
    assert.equal(sent.after(0).filter(({ operation }) => operation === "getChildren2").length, 11);
  });

  it("is more than zkCli can list", async () => {
    assert.doesNotMatch(await zkCli(server, "ls /many"), /n000000/);
  });
});

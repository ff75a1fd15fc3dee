// @needs own:redis conda? @gate

import assert from "node:assert/strict";
import { join } from "node:path";
import type { Redis } from "ioredis";
import { fetchFromConda } from "../../../../dev/servers/conda";
import { LIBS } from "../../../../dev/servers/folders";
import { child } from "../../../../src/core/address";
import { NEVER } from "../../../support/session";
import { database } from "../opened";
import { type OwnServer, ownServer, writer } from "../own-server";
import { Editor, planned, told } from "./editing";

const GROUP = child(database(0), "jobs", "mailers");

describe("pending entries that XNACK of Redis 8.8 has released", () => {
  let server: OwnServer;
  let client: Redis;
  let editor: Editor;

  before(async () => {
    const folder = await fetchFromConda(LIBS, { name: "redis-server", version: "8.8" });
    server = await ownServer([], "redis-8", join(folder, "bin", "redis-server"));
    client = writer(server);
    editor = await Editor.open({ url: server.url });
  });
  after(async () => {
    client?.disconnect();
    await editor?.close();
    await server?.stop();
  });

  it("are counted in the plan, and can be claimed", async () => {
    for (let n = 1; n <= 6; n++) await client.xadd("jobs", `${n}-0`, "n", n);
    await client.xgroup("CREATE", "jobs", "mailers", "0");
    await client.xreadgroup("GROUP", "mailers", "ann", "STREAMS", "jobs", ">");
    await client.call("XNACK", "jobs", "mailers", "FAIL", "IDS", 4, "1-0", "2-0", "3-0", "4-0");
    const plan = await editor.plan("claim", GROUP, { entries: "all", consumer: "bob" });
    assert.match(planned(plan), /^Give 6 entries.*Entries 5-0, 6-0, pending at ann.\n4 entries were released/s);
    assert.equal(told(await plan.apply(() => {}, NEVER)), "Gave 6 entries to bob.");
    assert.deepEqual(await client.xpending("jobs", "mailers"), [6, "1-0", "6-0", [["bob", "6"]]]);
  });
});

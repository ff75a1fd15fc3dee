// @needs own:redis conda?

import assert from "node:assert/strict";
import { join } from "node:path";
import type { Redis } from "ioredis";
import { fetchFromConda } from "../../../../dev/servers/conda";
import { LIBS } from "../../../../dev/servers/folders";
import { NEVER, say } from "../../../support/session";
import { keyAt, withSession } from "../opened";
import { type OwnServer, ownServer, writer } from "../own-server";

describe("a vector set of Redis 8", () => {
  let server: OwnServer;
  let client: Redis;

  before(async () => {
    const folder = await fetchFromConda(LIBS, { name: "redis-server", version: "8.8" });
    server = await ownServer([], "redis-8", join(folder, "bin", "redis-server"));
    client = writer(server);
  });
  after(async () => {
    client?.disconnect();
    await server?.stop();
  });

  async function read(elements: number, rules: readonly string[] = []) {
    const writes = client.pipeline().del("vectors");
    for (let n = 0; n < elements; n++) writes.call("VADD", "vectors", "VALUES", 2, 1, n, `item-${n}`);
    await writes.exec();
    await client.acl("SETUSER", "dev", "reset", "on", ">secret", "~*", "+@all", ...rules);
    const { bytes, notice, omitted } = await withSession(
      { url: server.url, user: "dev" },
      { secrets: { password: "secret" } },
      (session) => session.read(keyAt(0, "vectors"), { offset: 0, length: 1 << 20 }, NEVER),
    );
    assert.ok(omitted, "a search must not count it as read completely");
    return { document: JSON.parse(Buffer.from(bytes).toString()), notice: say(notice) };
  }

  it("shows its size, dimensions and elements", async () => {
    const { memoryBytes, ...rest } = (await read(2)).document;
    assert.equal(memoryBytes, await client.memory("USAGE", "vectors"));
    assert.deepEqual(rest, { type: "vectorset", size: 2, dimensions: 2, elements: ["item-0", "item-1"] });
  });

  it("says that the elements of a large one are a sample", async () => {
    assert.match((await read(1_001)).notice, /^A random sample of [\d,]+ of 1,001 elements/);
  });

  it("shows its memory, like other module types, if VCARD is denied", async () => {
    assert.deepEqual(Object.keys((await read(2, ["-vcard"])).document), ["type", "memoryBytes"]);
  });
});

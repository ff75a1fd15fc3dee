// @needs own:redis java

import assert from "node:assert/strict";
import { LIBS } from "../../../dev/servers/folders";
import { embeddedRedis } from "../../../dev/servers/redis";
import { NEVER } from "../../support/session";
import { describeFeedOrder } from "./locks/feed-promises";
import { allRows, database, keyAt, opened, rowsOf } from "./opened";
import { type OwnServer, ownServer, writer } from "./own-server";

describe("a Redis 6.2", () => {
  let server: OwnServer;

  before(async () => {
    server = await ownServer([], "redis-6", await embeddedRedis(LIBS));
  });

  after(() => server?.stop());

  describeFeedOrder(() => server);

  it("is opened, listed and read", async () => {
    const client = writer(server);
    await client.mset("app:one", "1", "app:two", "2", "greeting", "hello");
    client.disconnect();
    const session = await opened({ url: server.url });
    try {
      const [namespace, key] = rowsOf(await allRows(session, database(0)));
      assert.equal(namespace, "app:: 2 keys");
      assert.match(key ?? "", /^greeting: .* · no TTL · string$/);
      const { bytes } = await session.read(keyAt(0, "greeting"), { offset: 0, length: 100 }, NEVER);
      assert.equal(Buffer.from(bytes).toString(), "hello");
    } finally {
      await session.close();
    }
  });
});

// @needs own:redis

import assert from "node:assert/strict";
import { compileFilter } from "../../../../src/features/search/filter";
import { NEVER, using } from "../../../support/session";
import { database, opened } from "../../redis/opened";
import { ownServer, writer } from "../../redis/own-server";

describe("a hit in a large value", () => {
  it("names the part that has the match", async () => {
    const server = await ownServer();
    const client = writer(server);
    try {
      const filler = Array.from({ length: 5_000 }, (_, index) => `item-${index}`);
      await client.rpush("list", ...filler, "needle");
      await client.set("string", `${"x".repeat(3_000_000)}needle`);
      await using(opened({ url: server.url }), async (session) => {
        const request = { filter: compileFilter({ text: "needle" }), limit: 10 };
        const hits = [];
        let cursor: string | undefined;
        do {
          const step = await session.search?.search(database(0), { ...request, cursor }, NEVER);
          hits.push(...(step?.hits ?? []));
          cursor = step?.cursor;
        } while (cursor);
        assert.equal(hits.length, 2);
        for (const { address, part } of hits) {
          const { bytes } = await session.read({ ...address, part }, { offset: 0, length: 1 << 20 }, NEVER);
          assert.ok(Buffer.from(bytes).includes("needle"), `${address.path} ${part}`);
        }
      });
    } finally {
      client.disconnect();
      await server.stop();
    }
  });
});

// @needs own:redis @core

import assert from "node:assert/strict";
import { SentLog } from "../../../../src/core/contract/sent";
import { listDetails } from "../../../../src/core/contract/system";
import { isComplete } from "../../../../src/core/coverage";
import { NEVER } from "../../../support/session";
import { database, opened } from "../opened";
import { ownServer, writer } from "../own-server";

describe("a scan that is not allowed", () => {
  it("is logged with the server's refusal, like any other command", async () => {
    const server = await ownServer(["--save", ""]);
    const client = writer(server);
    const sent = new SentLog();
    const session = await opened({ url: server.url }, { sent });
    try {
      await client.call("ACL", "SETUSER", "default", "-scan");
      await assert.rejects(session.children(database(0), { limit: 10 }, NEVER), { code: "denied" });
      const scans = sent.after(0).filter(({ operation }) => operation === "SCAN");
      assert.deepEqual(
        scans.map(({ outcome, code }) => [outcome, code]),
        [["refused", "NOPERM"]],
      );
    } finally {
      client.disconnect();
      await session.close();
      await server.stop();
    }
  });
});

// A scan has its answers to itself: the library does not read them. Whatever else is asked meanwhile waits, and gets its own.
describe("a scan, and other questions on the same connection", () => {
  it("get their own answers", async () => {
    const server = await ownServer(["--save", ""]);
    const client = writer(server);
    const session = await opened({ url: server.url });
    try {
      await client.eval("for i=1,30000 do redis.call('set', 'key:'..i, i) end", 0);
      for (let round = 0; round < 5; round++) {
        const numbers = Array.from({ length: 40 }, (_, at) => round * 100 + at + 1);
        const scan = async () => {
          let page = await session.children(database(0), { limit: 10, refresh: true }, NEVER);
          while (!isComplete(page.coverage))
            page = await session.children(database(0), { limit: 10, resume: true }, NEVER);
          return listDetails(page.nodes[0]);
        };
        const read = async (number: number) => {
          const address = { ...database(0), path: ["0", `key:${number}`] };
          return Buffer.from((await session.read(address, { offset: 0, length: 100 }, NEVER)).bytes).toString();
        };
        const [detail, values] = await Promise.all([scan(), Promise.all(numbers.map(read))]);
        assert.deepEqual(values, numbers.map(String));
        assert.match(JSON.stringify(detail), /30000/);
      }
    } finally {
      client.disconnect();
      await session.close();
      await server.stop();
    }
  });
});

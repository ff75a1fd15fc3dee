import assert from "node:assert/strict";
import { freePort } from "../../../../dev/servers/process";
import type { Dial } from "../../../../src/core/contract/server";
import { hdfs } from "../../../../src/systems/hdfs/system";
import { rejectionOf } from "../../../support/published-ports";
import { NEVER, sessionContext, using } from "../../../support/session";
import { sendJson, startFake } from "../fake";
import { at } from "../opened";

describe("DataNodes that announce the names of their containers", () => {
  async function propose(bean: object) {
    const nameNode = await startFake({
      JMX: (_, response) => sendJson(response, { beans: [bean] }),
      OPEN: (_, response) =>
        sendJson(response, { Location: "http://one.test:9864/webhdfs/v1/f?op=OPEN&namenoderpcaddress=nn:8020" }),
    });
    const values = { url: nameNode.url };
    const context = sessionContext(values, { timeout: 600_000 });
    const closed = { host: "127.0.0.1", port: await freePort() };
    const dial: Dial = (to, signal) => context.dial(to.host.endsWith(".test") ? closed : to, signal);
    const connection = {
      profile: { id: "p", name: "P", access: "observe" },
      name: "hdfs",
      system: "hdfs",
      values,
    } as const;
    const read = using(hdfs.open(connection, { ...context, dial }, NEVER), (session) =>
      session.read(at("f"), { offset: 0, length: 10 }, NEVER),
    );
    return (await rejectionOf(read).finally(() => nameNode.close())).mapping?.entries;
  }

  it("are all proposed at the NameNode's host", async () => {
    const LiveNodes = JSON.stringify({
      "one.test:9866": { infoAddr: "0.0.0.0:9864" },
      "two.test:9866": { infoAddr: "0.0.0.0:9865" },
    });
    assert.deepEqual(await propose({ BlockPoolId: "BP-1-127.0.0.1-1", LiveNodes }), {
      "one.test:9864": "127.0.0.1:9864",
      "two.test:9865": "127.0.0.1:9865",
    });
  });

  it("are proposed one at a time without JMX", async () => {
    assert.deepEqual(await propose({}), { "one.test:9864": "127.0.0.1:9864" });
  });
});

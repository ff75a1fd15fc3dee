// @needs own:kafka

import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { LIBS } from "../../../dev/servers/folders";
import { startKafka, stopKafka } from "../../../dev/servers/kafka";
import { freePort } from "../../../dev/servers/process";
import { allNodes, at, document, withSession } from "./opened";
import { Tools } from "./tools";

describe("a Kafka 3.9", () => {
  const dir = mkdtempSync(join(tmpdir(), "kafka-3.9-"));
  let tools: Tools;

  before(async () => {
    const [port, controllerPort] = [await freePort(), await freePort()];
    tools = new Tools(await startKafka({ libs: LIBS, dir, port, controllerPort, version: "3.9.1" }));
  });

  after(async () => {
    await stopKafka(dir);
    rmSync(dir, { recursive: true, force: true });
  });

  it("reports why it does not start", async () => {
    const failing = mkdtempSync(join(dir, "failing-"));
    const controllerPort = Number(tools.server.brokers[0]?.split(":")[1]);
    await assert.rejects(
      startKafka({ libs: LIBS, dir: failing, port: await freePort(), controllerPort, version: "3.9.1" }),
      /ended while starting:[\s\S]*Address already in use/,
    );
  });

  it("is opened, listed and read", async () => {
    await tools.createTopics({ topic: "orders", numPartitions: 1 });
    await tools.produce("orders", [{ key: "one", value: "hello" }]);
    await withSession({ brokers: tools.server.brokers }, {}, async (session) => {
      assert.deepEqual(
        (await allNodes(session, at("topics"), 10)).map(({ label }) => label),
        ["orders"],
      );
      const { json } = await document(session, "topics", "orders", "0", "0");
      assert.deepEqual([json.key, json.value], ["one", "hello"]);
    });
  });
});

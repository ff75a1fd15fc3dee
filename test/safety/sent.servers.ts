// @needs kafka hdfs own:redis @gate @exclusive

import assert from "node:assert/strict";
import { servers } from "../../dev/servers/shared";
import { SentLog } from "../../src/core/contract/sent";
import type { System, Values } from "../../src/core/contract/system";
import { hdfs } from "../../src/systems/hdfs/system";
import { kafka } from "../../src/systems/kafka/system";
import { fullName } from "../../src/systems/redis/allowed";
import { redis } from "../../src/systems/redis/system";
import { NEVER, openSystem } from "../support/session";
import { allRows, ROOT } from "../systems/redis/opened";
import { type OwnServer, ownServer, writer } from "../systems/redis/own-server";
import { watched } from "./redis-monitor";
import { requestsOf } from "./suites/sent";

const open = (system: System, values: Values, sent: SentLog, secrets?: Readonly<Record<string, string>>) =>
  openSystem(system, system.id, values, { sent, secrets });

// Details of single protocols. `suites/sent.ts` checks what holds for every system.
describe("what was sent", () => {
  let own: OwnServer;

  before(async () => {
    own = await ownServer([], "sent");
    const client = writer(own);
    await client.acl("SETUSER", "observer", "on", ">the-secret-word", "~*", "+@all");
    for (let i = 0; i < 30; i++) await client.set(`name:${i}`, "value-of-it");
    client.disconnect();
  });

  after(() => own.stop());

  it("to Redis is what MONITOR sees, and no name, value or secret", async () => {
    const sent = new SentLog();
    const client = writer(own);
    const arrived = async () => Number(/total_net_input_bytes:(\d+)/.exec(await client.info("stats"))?.[1]);
    const before = await arrived();
    const mine = /addr=(\S+)/.exec(`${await client.client("INFO")}`)?.[1];
    const commands = await watched(own, async () => {
      const session = await open(redis, { url: own.url, user: "observer" }, sent, { password: "the-secret-word" });
      await allRows(session, { ...ROOT, path: ["0", "name:", ""] });
      await session.describe({ ...ROOT, path: ["0", "name:1"] }, NEVER);
      await session.close();
    });
    const max = (await arrived()) - before;
    client.disconnect();
    const calls = sent.after(0);
    const named = calls.flatMap(requestsOf);
    const ours = commands.filter(({ from }) => from !== mine);
    assert.deepEqual(named.sort(), ours.map(({ words: [name = "", ...args] }) => fullName([name, ...args])).sort());
    assert.ok(named.includes("AUTH") && named.includes("CLIENT SETNAME"));
    assert.ok(calls.every(({ outcome, ms, to }) => outcome === "answered" && ms > 0 && to === own.url.slice(8)));
    const bytesSent = calls.reduce((sum, call) => sum + (call.sent ?? 0), 0);
    assert.ok(bytesSent > 1_000 && bytesSent <= max, `${bytesSent} of ${max}`);
    assert.ok(calls.some(({ received = 0 }) => received > 100));
    assert.doesNotMatch(JSON.stringify(calls), /secret-word|name:|value-of/);
  });

  it("to Redis tells an error's code, and nothing of the rest of it", async () => {
    const sent = new SentLog();
    await assert.rejects(open(redis, { url: own.url, user: "observer" }, sent, { password: "bad-71c" }));
    const [auth] = sent.after(0).filter(({ operation }) => operation === "AUTH");
    assert.deepEqual([auth?.outcome, auth?.code], ["refused", "WRONGPASS"]);
  });

  it("to Kafka is every request with its version, the library's own too", async () => {
    const sent = new SentLog();
    const session = await open(kafka, { brokers: servers().kafka.brokers }, sent);
    await session.check(NEVER);
    await session.children({ profile: "p", connection: "kafka", path: ["topics"] }, { limit: 10 }, NEVER);
    await session.close();
    const calls = sent.after(0);
    assert.equal(calls[0]?.operation.split(" ")[0], "ApiVersions");
    assert.ok(calls.some(({ operation }) => /^Metadata v\d+$/.test(operation)));
    for (const call of calls.filter(({ outcome }) => outcome === "answered")) {
      assert.ok((call.sent ?? 0) > 12 && (call.received ?? 0) > 8, call.operation);
    }
  });

  it("to HDFS is every request, with the status of a refusal", async () => {
    const sent = new SentLog();
    const session = await open(hdfs, { url: servers().hdfs.url, user: "sent_reader" }, sent);
    await session.children({ profile: "p", connection: "hdfs", path: [] }, { limit: 10 }, NEVER);
    await session.find({ profile: "p", connection: "hdfs", path: ["no-such-name"] }, NEVER);
    await session.close();
    const calls = sent.after(0);
    assert.ok(calls.length >= 3);
    assert.ok(calls.every(({ sent: bytes = 0, received = 0 }) => bytes > 50 && received > 50));
    assert.deepEqual(
      calls.filter(({ outcome }) => outcome === "refused").map(({ operation, code }) => [operation, code]),
      [["GETFILESTATUS", "404"]],
    );
    assert.doesNotMatch(JSON.stringify(calls), /no-such-name|sent_reader/);
  });
});

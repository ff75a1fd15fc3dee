// @needs own:redis own:mongodb own:rabbitmq @reuse:all

import assert from "node:assert/strict";
import { MongoClient } from "mongodb";
import { withApi } from "../../../../support/change-lines";
import { reuseServer } from "../../../../support/reused-servers";
import { connected } from "../../../../systems/rabbitmq/connected";
import { ownServer, writer } from "../../../../systems/redis/own-server";

/** The sentences of the `dead-letter` findings of a run. */
const listLetters = (system: string, url: string, run: () => Promise<unknown>) =>
  withApi({ system, url }, async (api) => {
    const { id } = await api.mark(`cluster://p/${system}`, { allowTrace: true });
    await run();
    const { findings } = await api.changes(id);
    return findings.flatMap(({ rule, text }) => (rule === "dead-letter" ? text : [])).sort();
  });

describe("new dead letters", () => {
  const cleanUps: (() => unknown)[] = [];
  afterEach(async () => {
    for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp();
  });

  it("are the entries that a key of Redis has gained", async () => {
    const server = await ownServer();
    const redis = writer(server, 0);
    cleanUps.push(
      () => server.stop(),
      () => redis.disconnect(),
    );
    const letter = (error: string) => JSON.stringify({ job: { id: 7 }, error });
    for (const name of ["mail:dead", "drained:dlq", "quiet:dlq"])
      await redis.rpush(name, letter("old"), letter("again"));
    await redis.rpush("long:dlq", ...Array(1_200).fill("7"));
    await redis.xadd("orders:dlq", "*", "error", "old");
    const letters = await listLetters("redis", server.url, async () => {
      await redis.lpush("mail:dead", letter("again"));
      await redis.lpop("drained:dlq");
      await redis.rpush("long:dlq", "8");
      for (const error of ["no total", "no total", "no user"]) await redis.xadd("orders:dlq", "*", "error", error);
      await redis.hset("jobs:failed", 1, letter("timeout"), 2, letter("timeout"));
      await redis.hincrby("dlq:stats", "errors", 0);
      await redis.rpush("logins:failed", '{"user":7,"reason":"wrong password"}');
      await redis.sadd("players:dead", 7);
    });
    assert.deepEqual(letters, [
      "jobs:failed has 2 new dead letters. Error: timeout",
      "long:dlq has new dead letters.",
      "mail:dead has a new dead letter. Error: again",
      "orders:dlq has 3 new dead letters. One of the errors: no total",
    ]);
  });

  it("are the documents that a collection of MongoDB has gained", async () => {
    const server = await reuseServer("mongodb");
    cleanUps.push(() => server.stop());
    const url = `mongodb://127.0.0.1:${server.port}`;
    const client = await MongoClient.connect(url, { directConnection: true });
    cleanUps.push(() => client.close());
    const db = client.db("shop");
    await db.collection("dead_letters").insertOne({ error: "old" });
    const letters = await listLetters("mongodb", url, async () => {
      await db.collection("dead_letters").updateOne({}, { $set: { isReplayed: true } });
      await db.collection("failedJobs").insertOne({ payload: {}, error: { stack: new TypeError("no total").stack } });
      await db.collection("failed_logins").insertOne({ user: 7, error: "wrong password" });
    });
    assert.deepEqual(letters, ["failedJobs has a new dead letter. Error: TypeError: no total"]);
  });

  it("are the messages that RabbitMQ or a program has moved to a queue for them", async () => {
    const server = await reuseServer("rabbitmq");
    cleanUps.push(() => server.stop());
    const letters = await listLetters("rabbitmq", `http://127.0.0.1:${server.port}`, () =>
      connected(server, async (channel) => {
        const routes = { orders: "orders.dlq", mail: "mail.failed", sms: "morgue", push: "push.dlx.retry" };
        for (const [queue, target] of Object.entries(routes)) {
          await channel.assertQueue(target);
          await channel.assertQueue(queue, { deadLetterExchange: "", deadLetterRoutingKey: target });
          channel.sendToQueue(queue, Buffer.from("7"));
          await channel.waitForConfirms();
          channel.reject((await channel.get(queue)) || assert.fail(), false);
        }
        for (const queue of ["own.dlq", "payments.failed"]) {
          await channel.assertQueue(queue);
          channel.sendToQueue(queue, Buffer.from("7"));
        }
        await channel.waitForConfirms();
      }),
    );
    assert.deepEqual(letters, [
      "mail.failed has a new dead letter. It gets the rejected messages of mail.",
      "morgue has a new dead letter. It gets the rejected messages of sms.",
      "orders.dlq has a new dead letter. It gets the rejected messages of orders.",
      "own.dlq has a new dead letter.",
    ]);
  });
});

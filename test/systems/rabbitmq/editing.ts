import assert from "node:assert/strict";
import { connect, createServer, type Socket } from "node:net";
import type { OwnNeighbour } from "../../../dev/servers/neighbours/neighbour";
import { amqpPort, callManagement } from "../../../dev/servers/neighbours/rabbitmq-shop";
import { child } from "../../../src/core/address";
import { SentLog } from "../../../src/core/contract/sent";
import { decodedJson } from "../../../src/core/values/decoded-json";
import { rabbitmq } from "../../../src/systems/rabbitmq/system";
import { planned, SessionEditor, told } from "../../support/editor";
import { NEVER, openSystem, say } from "../../support/session";
import { eventually } from "../../workbench/eventually";
import { connected } from "./connected";
import { opened, queueAt, rowText, TOP } from "./opened";
import { readPage } from "./queue-pages";

const DEAD_LETTERS = { "x-dead-letter-exchange": "", "x-dead-letter-routing-key": "to" };

/** The same tests for every version of the server. */
export function edits(server: () => OwnNeighbour): void {
  let editor: SessionEditor;
  const sent = new SentLog();

  before(async () => {
    editor = new SessionEditor(await opened(server(), { access: "edit", sent }));
    for (const name of ["from", "to", "to go"])
      await callManagement(server().port, "PUT", `queues/%2F/${encodeURIComponent(name)}`, { durable: true });
  });

  after(() => editor?.close());

  afterEach(() =>
    connected(server(), async (channel) => {
      for (const queue of ["from", "to"]) await channel.purgeQueue(queue);
    }),
  );

  /** What a consumer would get, which stays in the queue. */
  const messagesOf = (queue: string) =>
    connected(server(), async (channel) => {
      const found = [];
      for (let next = await channel.get(queue); next; next = await channel.get(queue)) found.push(next);
      return found;
    });

  const purge = (queue: string) => connected(server(), (channel) => channel.purgeQueue(queue));

  it("publishes a message as it is typed, to a queue or through an exchange", async () => {
    const content = Buffer.from([0, 0xff, 0x0a]);
    const answers = { content, properties: "delivery_mode: 2; priority: 3; message_id: m-1", headers: "trace: 42" };
    assert.deepEqual(told(await editor.do("publish", queueAt("to"), answers)), ["The message was published to to."]);
    const [message] = await messagesOf("to");
    assert.deepEqual(message?.content, content);
    const { deliveryMode, priority, messageId, headers } = message?.properties ?? {};
    assert.deepEqual([deliveryMode, priority, messageId, headers], [2, 3, "m-1", { trace: "42" }]);
    await purge("to");
    const exchange = child(TOP, "/", "exchanges", "orders");
    const [dropped] = told(await editor.do("publish", exchange, { content: "x", key: "nobody" })).slice(-1);
    // The stream gets every message of this exchange.
    assert.equal(dropped, "The message was published to orders.");
    const nowhere = child(TOP, "/", "exchanges", "pictures");
    assert.match(
      told(await editor.do("publish", nowhere, { content: "x" })).join(),
      /^The message was not routed to any queue/,
    );
    for (const properties of ["priority: high", "color: red", "x"])
      await assert.rejects(editor.plan("publish", queueAt("to"), { content: "x", properties }), { code: "invalid" });
  });

  it("shows messages with their payload decoded, and says what that changes", async () => {
    await connected(server(), async (channel) => {
      channel.sendToQueue("from", Buffer.from('{"order":"O-700042","total":12345678901234567890}'));
      channel.sendToQueue("from", Buffer.from("茶"));
      await channel.waitForConfirms();
    });
    const plan = await editor.plan("peek", queueAt("from"), { count: "5" });
    assert.match(planned(plan), /marks them as redelivered/);
    assert.ok(
      (await messagesOf("from")).every(({ fields }) => !fields.redelivered),
      "planning takes nothing",
    );
    assert.deepEqual(told(await plan.apply(() => {}, NEVER)), ["Peeked at 2 messages in from."]);
    const { peek } = await readPage(editor.session, "from");
    assert.deepEqual(
      peek?.messages.map(({ payload }) => decodedJson(payload).replace(/\s+/g, " ")),
      ['{ "order": "O-700042", "total": 12345678901234567890 }', '"茶"'],
    );
    await assert.rejects(editor.form("peek", queueAt("audit")), { code: "invalid" });
  });

  it("compares a new message with those that were peeked, and with its own properties", async () => {
    const warnings = async (content: string, properties: string, headers = "") =>
      (await editor.plan("publish", queueAt("typed"), { content, properties, headers })).sideEffects
        .map(say)
        .join("\n");
    await connected(server(), async (channel) => {
      await channel.assertQueue("typed");
      const headers = { __TypeId__: "shop.Order", traceparent: "00-1" };
      for (const n of [1, 2, 3])
        channel.sendToQueue("typed", Buffer.from(`{"n":${n}}`), { contentType: "application/json", headers });
      await channel.waitForConfirms();
    });
    try {
      assert.equal(await warnings("{}", ""), "");
      assert.match(
        planned(await editor.plan("publish", queueAt("typed"), { content: "{}" })),
        /It has no content_type/,
      );
      assert.match(await warnings("n=1", "content_type: application/json"), /is not valid JSON/);
      assert.match(await warnings("{}", "content_encoding: gzip"), /is not compressed/);
      assert.ok((await messagesOf("typed")).every(({ fields }) => !fields.redelivered));
      await editor.do("peek", queueAt("typed"), { count: "5" });
      assert.match(await warnings("{}", ""), /^It lacks .*: content_type, __TypeId__$/);
      assert.match(
        await warnings("n=1", "content_type: text/plain"),
        /instead of JSON.*peeked messages is application\/json/s,
      );
      assert.equal(await warnings("{}", "content_type: application/json", "__TypeId__: shop.Order"), "");
    } finally {
      await connected(server(), (channel) => channel.deleteQueue("typed"));
    }
  });

  it("moves messages exactly as they are, in their order", async () => {
    const headers = { table: { a: [1, "x"] }, bytes: Buffer.from([1, 2]), when: { "!": "timestamp", value: 5 } };
    await connected(server(), async (channel) => {
      for (let index = 0; index < 250; index++) {
        const content = Buffer.from(index % 50 ? `${index}` : "");
        channel.sendToQueue("from", content, { headers, persistent: index % 2 === 0, messageId: `${index}` });
      }
      channel.sendToQueue("from", Buffer.alloc(300_000, 7), { messageId: "large" });
      await channel.waitForConfirms();
    });
    const before = await messagesOf("from");
    const look = () => editor.session.find(queueAt("from"), NEVER);
    await eventually("the new figures", look, (row) => row !== undefined && /^from: 251 ready/.test(rowText(row)));
    const plan = await editor.plan("move", queueAt("from"), { to: "to" });
    assert.match(planned(plan), /If the connection breaks, some may be in both/);
    const outcome = await plan.apply(() => {}, NEVER);
    assert.deepEqual(told(outcome), ["Moved 251 messages to to."]);
    const after = await messagesOf("to");
    const told1 = ({ content, properties }: (typeof after)[number]) => ({ content, properties });
    assert.deepEqual(after.map(told1), before.map(told1));
    assert.deepEqual(await messagesOf("from"), []);
    assert.equal((await look())?.tone, "muted", "the row shows at once that nothing is left");
  });

  it("loses no message when the connection breaks at any moment", async () => {
    const all = Array.from({ length: 60 }, (_, index) => `${index}`);
    for (const bytes of [700, 1_500, 2_500, 4_000]) {
      await connected(server(), async (channel) => {
        for (const one of all) channel.sendToQueue("from", Buffer.from(one), { persistent: true });
        await channel.waitForConfirms();
      });
      const outcome = await throughBrokenLine(amqpPort(server().dir), bytes, async (amqp) => {
        const values = { url: `http://127.0.0.1:${server().port}`, amqp: `127.0.0.1:${amqp}` };
        const broken = new SessionEditor(await openSystem(rabbitmq, "rabbitmq", values, { access: "edit" }));
        const plan = await broken.plan("move", queueAt("from"), { to: "to" });
        // Skips the final wait for new statistics, the only step without a fraction.
        const controller = new AbortController();
        return plan
          .apply(({ fraction }) => fraction ?? controller.abort(), controller.signal)
          .then(told, (error: Error) => [error.message])
          .finally(() => broken.close());
      });
      assert.match(outcome.join("\n"), /closed the connection/, `${bytes}`);
      // The server requeues unacknowledged messages only when it has noticed the broken connection.
      const read = async () => {
        const messages = [...(await messagesOf("from")), ...(await messagesOf("to"))];
        return [...new Set(messages.map(({ content }) => content.toString()))];
      };
      const found = await eventually(
        `all messages after a break at ${bytes}`,
        read,
        ({ length }) => length >= all.length,
      );
      assert.deepEqual(found.sort(), [...all].sort(), `${bytes}`);
      await purge("from");
      await purge("to");
    }
  });

  it("stops between two messages, and goes on with the rest", async () => {
    await connected(server(), async (channel) => {
      for (let index = 0; index < 500; index++) channel.sendToQueue("from", Buffer.from(`${index}`));
      await channel.waitForConfirms();
    });
    const controller = new AbortController();
    const plan = await editor.plan("move", queueAt("from"), { to: "to" });
    const { rest, ...stopped } = await plan.apply(({ fraction }) => fraction && controller.abort(), controller.signal);
    assert.match(told(stopped).join(), /\d+ messages? (is|are) still in from/);
    assert.ok(rest);
    await rest.apply(() => {}, NEVER);
    const moved = await messagesOf("to");
    assert.deepEqual(
      moved.map(({ content }) => Number(content)),
      Array.from({ length: 500 }, (_, index) => index),
    );
  });

  it("leaves messages that the target does not take where they are", async () => {
    const full = { durable: true, arguments: { "x-max-length": 3, "x-overflow": "reject-publish" } };
    await callManagement(server().port, "PUT", "queues/%2F/full", full);
    await connected(server(), async (channel) => {
      for (let index = 0; index < 10; index++) channel.sendToQueue("from", Buffer.from(`${index}`));
      await channel.waitForConfirms();
    });
    // A policy limits this one, which would lose older messages.
    assert.match(planned(await editor.plan("move", queueAt("from"), { to: "mail" })), /drops its oldest messages/);
    const toFull = await editor.plan("move", queueAt("from"), { to: "full" });
    assert.doesNotMatch(planned(toFull), /drops/);
    const outcome = await toFull.apply(() => {}, NEVER);
    assert.match(told(outcome).join(" "), /The queue full accepts no more messages/);
    const [left, moved] = [await messagesOf("from"), await messagesOf("full")];
    assert.equal(left.length + moved.length, 10);
    await assert.rejects(editor.plan("move", queueAt("from"), { to: "nowhere" }), { code: "notFound" });
  });

  it("does not take from a quorum queue what it would not take back, and says what it dropped", async () => {
    const declare = (name: string, args: object) =>
      callManagement(server().port, "PUT", `queues/%2F/${name}`, { durable: true, arguments: args });
    const quorum = { "x-queue-type": "quorum" };
    await declare("never-again", { ...quorum, "x-delivery-limit": 0 });
    await declare("once-again", { ...quorum, "x-delivery-limit": 1, ...DEAD_LETTERS });
    for (const id of ["peek", "move"])
      await assert.rejects(editor.plan(id, queueAt("never-again"), { to: "to", count: "1" }), {
        code: "invalid",
      });
    await connected(server(), async (channel) => {
      channel.sendToQueue("once-again", Buffer.from("x"));
      await channel.waitForConfirms();
    });
    // A dead-letter queue would keep the message, but no consumer would get it.
    await assert.rejects(editor.plan("peek", queueAt("once-again"), { count: "9" }), /last delivery/);
    assert.equal((await editor.form("peek", queueAt("once-again")))[0]?.fallback, "refuse");
    assert.match(
      planned(await editor.plan("peek", queueAt("once-again"), { count: "9", atLimit: "drop" })),
      /delivery limit of 1 are dropped unless/,
    );
    assert.deepEqual(told(await editor.do("peek", queueAt("once-again"), { count: "9", atLimit: "drop" })), [
      "Peeked at 1 message in once-again.",
    ]);
    const last = await editor.do("peek", queueAt("once-again"), { count: "9", atLimit: "drop" });
    assert.deepEqual(told(last), [
      "Peeked at 1 message in once-again.",
      "1 message was then dropped or dead-lettered.",
      "Save the document that has opened, which may be the only copy.",
    ]);
    assert.equal(JSON.parse(last.lastCopy ?? "")[0].payload, "x");
    assert.deepEqual(await messagesOf("once-again"), []);
  });

  it("warns of targets that do not keep what they are given", async () => {
    const args = { "x-message-ttl": 60_000, "x-max-length": 1, "x-overflow": "reject-publish-dlx", ...DEAD_LETTERS };
    await callManagement(server().port, "PUT", "queues/%2F/short", { durable: true, arguments: args });
    const plan = planned(await editor.plan("move", queueAt("from"), { to: "short" }));
    assert.match(plan, /drops or dead-letters messages after 1 min/);
    assert.match(plan, /dead-letters a copy of each message that it refuses/);
  });

  it("purges and deletes queues", async () => {
    const outcome = await editor.do("purge", [queueAt("from"), queueAt("full")]);
    assert.deepEqual(told(outcome), ["2 queues were purged."]);
    assert.deepEqual(await messagesOf("from"), []);
    assert.deepEqual(told(await editor.do("deleteQueue", queueAt("to go"))), ["1 queue was deleted."]);
    assert.equal(await editor.session.find(queueAt("to go"), NEVER), undefined);
    await assert.rejects(editor.plan("deleteQueue", queueAt("to go")), { code: "notFound" });
  });

  it("does nothing in a profile that only observes", async () => {
    const observer = new SessionEditor(await opened(server()));
    for (const id of ["publish", "peek", "move", "purge", "deleteQueue"])
      await assert.rejects(observer.plan(id, queueAt("mail"), { content: "x", to: "to" }), { code: "forbidden" }, id);
    await observer.close();
  });

  it("is in the log with its operations, and no names", () => {
    const operations = new Set(sent.after(0).map(({ operation }) => operation.replace(/×\d+/, "×n")));
    for (const operation of ["POST /api/queues/{vhost}/{queue}/get", "basic.get ×n, basic.publish, basic.ack"])
      assert.ok(operations.has(operation), [...operations].join("\n"));
  });
}

/** A line to a port that breaks after so many bytes from the server. */
async function throughBrokenLine<T>(port: number, bytes: number, use: (port: number) => Promise<T>): Promise<T> {
  const sockets = new Set<Socket>();
  const line = createServer((near) => {
    const far = connect(port, "127.0.0.1");
    let left = bytes;
    for (const socket of [near, far]) {
      sockets.add(socket);
      socket.on("error", () => {});
      socket.on("close", () => {
        near.destroy();
        far.destroy();
      });
    }
    near.pipe(far);
    far.on("data", (chunk) => {
      near.write(chunk.subarray(0, left));
      left -= chunk.length;
      if (left <= 0) near.end(() => near.destroy());
    });
  });
  await new Promise<void>((resolve) => line.listen(0, "127.0.0.1", resolve));
  const address = line.address();
  try {
    return await use(typeof address === "object" ? (address?.port ?? 0) : 0);
  } finally {
    for (const socket of sockets) socket.destroy();
    line.close();
  }
}

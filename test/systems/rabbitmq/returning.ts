import assert from "node:assert/strict";
import type { OwnNeighbour } from "../../../dev/servers/neighbours/neighbour";
import { callManagement } from "../../../dev/servers/neighbours/rabbitmq-shop";
import type { EditPlan } from "../../../src/core/contract/edit";
import { planned, SessionEditor, told } from "../../support/editor";
import { eventually } from "../../support/eventually";
import { Broker, numbers } from "./broker";
import { connected } from "./connected";
import { opened, queueAt } from "./opened";
import { readPage } from "./queue-pages";

const QUORUM = { "x-queue-type": "quorum" };
const KEEPS_KEYS = { "x-dead-letter-exchange": "sales.dlx" };
const sendsTo = (queue: string) => ({ "x-dead-letter-exchange": "", "x-dead-letter-routing-key": queue });
const QUEUES = {
  "classic.delay": sendsTo("due.dlx"),
  "quorum.delay": { ...QUORUM, ...sendsTo("due.dlx") },
  "due.dlx": {},
  quotes: sendsTo("quotes.dlq"),
  "quotes.dlq": {},
  "classic.jobs": sendsTo("classic.dlq"),
  "classic.dlq": { "x-max-priority": 9 },
  "quorum.jobs": sendsTo("quorum.dlq"),
  "quorum.dlq": QUORUM,
  "billing.sales": KEEPS_KEYS,
  "classic.copies": KEEPS_KEYS,
  "quorum.copies": { ...QUORUM, ...KEEPS_KEYS },
  onlooker: {},
  "sales.dlq": {},
  "billing.dlq": {},
  "copies.dlq": {},
  vanishing: {},
};
const BINDINGS = [
  ["billing.sales", "sales", "sales.created"],
  ["onlooker", "sales", "sales.created"],
  ["onlooker", "sales", "seen"],
  ["classic.copies", "sales", "copy.classic"],
  ["quorum.copies", "sales", "copy.quorum"],
  ["classic.copies", "sales", "own"],
  ["sales.dlq", "sales.dlx", "sales.#"],
  ["billing.dlq", "sales.dlx", "billing.#"],
  ["copies.dlq", "sales.dlx", "copy.*"],
] as const;

/** What happens to a message after Send Back or Move has returned it. */
export function returnsFaithfully(server: () => OwnNeighbour): void {
  const broker = new Broker(server);
  let editor: SessionEditor;

  /** Skips the final wait for new statistics, the only step without a fraction. */
  async function apply(plan: EditPlan): Promise<string> {
    const controller = new AbortController();
    return told(await plan.apply(({ fraction }) => fraction ?? controller.abort(), controller.signal)).join(" ");
  }

  before(async () => {
    await connected(server(), async (channel) => {
      for (const [name, args] of Object.entries(QUEUES)) await channel.assertQueue(name, { arguments: args });
      for (const name of ["sales", "sales.dlx"]) await channel.assertExchange(name, "topic");
      for (const [queue, exchange, key] of BINDINGS) await channel.bindQueue(queue, exchange, key);
    });
    for (const name of Object.keys(QUEUES)) await broker.counted(name);
    editor = new SessionEditor(await opened(server(), { access: "edit" }));
  });

  afterEach(() =>
    connected(server(), async (channel) => {
      for (const name of Object.keys(QUEUES)) if (name !== "vanishing") await channel.purgeQueue(name);
    }),
  );

  after(async () => {
    await editor?.close();
    await connected(server(), async (channel) => {
      for (const name of Object.keys(QUEUES)) await channel.deleteQueue(name);
      for (const name of ["sales", "sales.dlx"]) await channel.deleteExchange(name);
    });
  });

  for (const edit of ["sendBack", "move"]) {
    const plan = (from: string, to: string) =>
      editor.plan(edit, queueAt(from), edit === "move" ? { to, route: "original" } : { count: "all" });

    for (const type of ["classic", "quorum"]) {
      it(`${edit} does not stop a ${type} delay queue`, async () => {
        await broker.fill(`${type}.delay`, 3, { expiration: 30 });
        await broker.holds("due.dlx", 3);
        assert.match(await apply(await plan("due.dlx", `${type}.delay`)), /^A message has lost its TTL.*3 messages/s);
        await broker.fill(`${type}.delay`, 5, { expiration: 30 });
        await broker.holds("due.dlx", 8);
      });

      it(`${edit} sends each message of a ${type} queue once, although one with a priority fails again`, async () => {
        const [jobs, dead] = [`${type}.jobs`, `${type}.dlq`];
        // Identical twins must not be mistaken for a message that has come back.
        for (const _ of numbers(2)) await broker.fill(jobs, 1, { priority: 9 });
        await broker.fill(jobs, 28);
        await broker.reject(jobs, 30, dead);
        // Stopping after the first message lets it fail before the others are sent, however slow the consumer is.
        const controller = new AbortController();
        const { rest } = await (await plan(dead, jobs)).apply(() => controller.abort(), controller.signal);
        await broker.reject(jobs, 1, dead, 30);
        const report = await apply(rest ?? assert.fail("nothing is left"));
        assert.match(report, /^(Sent|Moved) 29 messages/);
        assert.doesNotMatch(report, /still in|not sent/);
        const sent = (await broker.drain(jobs)).map(({ properties, content }) =>
          properties.priority ? "urgent" : `${content}`,
        );
        assert.deepEqual(sent, ["urgent", ...numbers(28).map(String)]);
        await broker.holds(dead, 1);
        assert.match(await apply(await plan(dead, jobs)), /^(Sent|Moved) 1 message/);
      });

      it(`${edit} keeps the CC key that the next rejections in a ${type} queue need`, async () => {
        const queue = `${type}.copies`;
        await broker.fill("unbound", 1, { CC: `copy.${type}` }, "sales");
        for (const _ of numbers(2)) {
          await broker.reject(queue, 1, "copies.dlq");
          assert.match(await apply(await plan("copies.dlq", queue)), /^(Sent|Moved) 1 message/);
        }
        const [message] = await broker.drain(queue);
        assert.deepEqual([message?.fields.routingKey, message?.properties.headers?.CC], ["unbound", [`copy.${type}`]]);
      });
    }

    it(`${edit} returns expired messages once their queue has a consumer`, async () => {
      await broker.fill("quotes", 2, { expiration: 0 });
      await broker.holds("quotes.dlq", 2);
      await connected(server(), async (channel) => {
        let received = 0;
        await channel.consume("quotes", () => received++, { noAck: true });
        assert.match(await apply(await plan("quotes.dlq", "quotes")), /^(Sent|Moved) 2 messages/);
        await eventually(
          "the messages",
          async () => received,
          (count) => count === 2,
        );
      });
    });

    it(`${edit} leaves a message that only its BCC key has brought to the dead-letter queue`, async () => {
      await broker.fill("own", 1, { BCC: "copy.hidden" }, "sales");
      await broker.reject("classic.copies", 1, "copies.dlq");
      assert.match(await apply(await plan("copies.dlq", "classic.copies")), /next rejection could lose it/);
      await broker.holds("copies.dlq", 1);
    });
  }

  const sendBack = async (from: string) => apply(await editor.plan("sendBack", queueAt(from), { count: "all" }));

  it("keeps a CC key also on the way through the default exchange", async () => {
    await broker.fill("seen", 1, { CC: "copy.classic" }, "sales");
    for (const _ of numbers(3)) {
      await broker.reject("classic.copies", 1, "copies.dlq");
      assert.equal(await sendBack("copies.dlq"), "Sent 1 message back to classic.copies.");
    }
    assert.deepEqual(await broker.drainNumbers("onlooker"), [0]);
  });

  it("leaves a message whose next rejection would reach a second dead-letter queue", async () => {
    await broker.fill("sales.created", 1, {}, "sales");
    await broker.reject("billing.sales", 1, "sales.dlq");
    assert.match(await sendBack("sales.dlq"), /or send it to other queues.*stays in sales.dlq/s);
    await broker.holds("sales.dlq", 1);
    const move = await editor.plan("move", queueAt("sales.dlq"), { to: "billing.sales" });
    assert.match(planned(move), /rejected in billing.sales go to: billing.dlq/);
  });

  it("calls delayed messages no dead letters, and warns before a move or a publish into their delay queue", async () => {
    await broker.fill("classic.delay", 3, { expiration: 0 });
    await broker.counted("due.dlx", 3);
    assert.equal((await readPage(editor.session, "due.dlx")).deadLetters, undefined);
    const warning = /If classic.delay is a delay queue/;
    const publish = async (properties: string) =>
      planned(await editor.plan("publish", queueAt("classic.delay"), { content: "1", properties }));
    assert.match(planned(await editor.plan("move", queueAt("due.dlx"), { to: "classic.delay" })), warning);
    assert.match(await publish(""), warning);
    assert.doesNotMatch(await publish("expiration: 300"), warning);
  });

  it("keeps every message if the target is deleted after the plan", async () => {
    await broker.fill("onlooker", 3);
    const plan = await editor.plan("move", queueAt("onlooker"), { to: "vanishing" });
    await callManagement(server().port, "DELETE", "queues/%2F/vanishing");
    await assert.rejects(apply(plan), /There is no queue vanishing/);
    assert.deepEqual(await broker.drainNumbers("onlooker"), numbers(3));
  });
}

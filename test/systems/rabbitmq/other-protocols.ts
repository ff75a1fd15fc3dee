import assert from "node:assert/strict";
import { connect } from "node:net";
import type { OwnNeighbour } from "../../../dev/servers/neighbours/neighbour";
import { amqpPort, callManagement } from "../../../dev/servers/neighbours/rabbitmq-shop";
import { withApi } from "../../support/change-lines";
import { planned, SessionEditor } from "../../support/editor";
import { eventually } from "../../support/eventually";
import { NEVER, say, using } from "../../support/session";
import { opened, queueAt } from "./opened";

/** A frame of AMQP 1.0 whose performative has one short field. */
const encodeFrame = (type: number, performative: number, fieldType: number, field: string): Buffer =>
  Buffer.from([
    0,
    0,
    0,
    16 + field.length,
    2,
    type,
    0,
    0,
    0,
    0x53,
    performative,
    0xc0,
    3 + field.length,
    1,
    fieldType,
    field.length,
    ...Buffer.from(field),
  ]);

/** Logs in with SASL and opens a connection to the default virtual host. That is all these tests need of a client. */
const HANDSHAKE = Buffer.concat([
  Buffer.from("AMQP\x03\x01\0\0"),
  encodeFrame(1, 0x41, 0xa3, "ANONYMOUS"),
  Buffer.from("AMQP\0\x01\0\0"),
  encodeFrame(0, 0x10, 0xa1, "test"),
]);
const HEARTBEAT = Buffer.from([0, 0, 0, 8, 2, 0, 0, 0]);

/** For RabbitMQ 4, where AMQP 1.0 is built in. */
export function namesOtherProtocols(server: () => OwnNeighbour): void {
  const manage = (method: "GET" | "PUT" | "DELETE", path: string, body?: object) =>
    callManagement(server().port, method, path, body);

  before(async () => {
    await manage("PUT", "vhosts/plain", {});
    await manage("PUT", "permissions/plain/guest", { configure: ".*", write: ".*", read: ".*" });
    for (const name of ["one", "other"]) await manage("PUT", `queues/plain/${name}`, { durable: true });
  });

  after(() => manage("DELETE", "vhosts/plain"));

  it("names the conversion in the plan of a move, since the publisher may be gone", () =>
    using(opened(server(), { access: "edit" }), async (session) => {
      const plan = planned(await new SessionEditor(session).plan("move", queueAt("one", "plain"), { to: "other" }));
      assert.match(plan, /AMQP 1.0 or MQTT are converted/);
      assert.doesNotMatch(plan, /Nothing is deleted/);
    }));

  /** Runs while a client is connected to the default virtual host, and waits until the server has forgotten it. */
  async function withClient(use: () => Promise<void>): Promise<void> {
    const socket = connect(amqpPort(server().dir), "127.0.0.1").resume();
    socket.write(HANDSHAKE);
    const timer = setInterval(() => socket.write(HEARTBEAT), 5_000);
    const isListed = async () => /AMQP 1\b/.test(JSON.stringify(await manage("GET", "connections?columns=protocol")));
    try {
      await eventually("the client", isListed, (listed) => listed);
      await use();
    } finally {
      clearInterval(timer);
      socket.destroy();
      await eventually("the client's end", isListed, (listed) => !listed);
    }
  }

  it("refuses to move or send back messages in its virtual host, also after the plan", () =>
    using(opened(server(), { access: "edit" }), async (session) => {
      const editor = new SessionEditor(session);
      const settings = { "x-dead-letter-exchange": "", "x-dead-letter-routing-key": "mixed.dead" };
      await manage("PUT", "queues/%2F/mixed.dead", { durable: true });
      await manage("PUT", "queues/%2F/mixed", { durable: true, arguments: settings });
      const earlier = await editor.plan("move", queueAt("mixed.dead"), { to: "mixed" });
      await withClient(async () => {
        const refusal = /mixed.dead could lose properties.*use AMQP 1.0/;
        await assert.rejects(
          earlier.apply(() => {}, NEVER),
          refusal,
        );
        await assert.rejects(editor.plan("move", queueAt("mixed.dead"), { to: "mixed" }), refusal);
        await assert.rejects(editor.plan("sendBack", queueAt("mixed.dead"), { count: "all" }), refusal);
        await editor.plan("move", queueAt("one", "plain"), { to: "other" });
      });
      for (const name of ["mixed", "mixed.dead"]) await manage("DELETE", `queues/%2F/${name}`);
    }));

  it("says on the card and in a comparison that its messages are not counted", () =>
    withClient(async () => {
      const sample = await eventually(
        "the card's warning",
        () => using(opened(server()), async ({ overview }) => overview?.sample(NEVER)),
        (read) => say(read?.missing[0]?.what) === "Messages over AMQP 1.0",
      );
      const [published] = sample?.metrics ?? [];
      assert.ok(published?.unit === "rate" && published.value !== 0);
      await withApi({ system: "rabbitmq", url: `http://127.0.0.1:${server().port}` }, async (api) => {
        const compare = async (vhost: string) => api.changes((await api.mark(`cluster://p/rabbitmq/${vhost}`)).id);
        const [used, unused] = await Promise.all([compare("~2F"), compare("plain")]);
        assert.deepEqual([used.complete, unused.complete], [false, true]);
        assert.match(used.why ?? "", /Messages over AMQP 1.0: /);
        assert.match(unused.hint ?? "", /does not count messages over AMQP 1.0/);
      });
    }));
}

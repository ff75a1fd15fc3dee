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

  it("says on the card and in a comparison that its messages are not counted", async () => {
    const socket = connect(amqpPort(server().dir), "127.0.0.1").resume();
    socket.write(HANDSHAKE);
    const timer = setInterval(() => socket.write(HEARTBEAT), 5_000);
    try {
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
    } finally {
      clearInterval(timer);
      socket.destroy();
    }
  });
}

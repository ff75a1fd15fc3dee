import assert from "node:assert/strict";
import type { OwnNeighbour } from "../../../dev/servers/neighbours/neighbour";
import { callManagement } from "../../../dev/servers/neighbours/rabbitmq-shop";
import { coverageOf, coverageWarning } from "../../../src/core/coverage";
import { listChanges, listConsumed, listFindings, withApi } from "../../support/change-lines";
import { eventually } from "../../support/eventually";
import { NEVER, say, using } from "../../support/session";
import { connected } from "./connected";
import { opened, queueAt } from "./opened";

const VHOST = "cluster://p/rabbitmq/marked";

/** Marks and comparisons wait for the server's statistics, so one run serves all places. */
export function comparesWithMark(server: () => OwnNeighbour): void {
  const manage = (method: "PUT" | "DELETE", path: string, body = {}) =>
    callManagement(server().port, method, path, body);
  const inVhost: typeof connected = (place, use) => connected(place, use, "marked");

  before(async () => {
    await manage("PUT", "vhosts/marked");
    await manage("PUT", "permissions/marked/guest", { configure: ".*", write: ".*", read: ".*" });
  });

  after(() => manage("DELETE", "vhosts/marked"));

  it("counts the messages between the two calls, however recent they are", () =>
    withApi({ system: "rabbitmq", url: `http://127.0.0.1:${server().port}` }, (api) =>
      inVhost(server(), async (channel) => {
        const publish = async (queue: string, length: number) => {
          for (let sent = 0; sent < length; sent++) channel.sendToQueue(queue, Buffer.from("x"));
          await channel.waitForConfirms();
        };
        const take = async (queue: string) => (await channel.get(queue)) || assert.fail(`${queue} is empty`);
        for (const queue of ["worked", "held", "quiet", "gone", "renewed"]) await channel.assertQueue(queue);
        for (const queue of ["quiet", "renewed"]) await publish(queue, 2);
        const places = [VHOST, `${VHOST}/queues/new`, `${VHOST}/exchanges`, "cluster://p/rabbitmq", `${VHOST}-not`];
        const marks = await Promise.all(places.map((place) => api.mark(place)));

        await channel.deleteQueue("gone");
        await channel.deleteQueue("renewed");
        for (const queue of ["new", "renewed"]) await channel.assertQueue(queue);
        await channel.assertExchange("events", "topic");
        for (const queue of ["new", "held", "mistyped"]) await publish(queue, 3);
        await take("held");
        await publish("worked", 12);
        for (let taken = 0; taken < 12; taken++) channel.ack(await take("worked"));
        await channel.checkQueue("worked");

        const results = await Promise.all(marks.map(({ id }) => api.changes(id)));
        const [vhost, queue, exchanges, all, absent] = results.map((result) => listChanges(result, VHOST));
        assert.deepEqual(vhost, [
          "added /exchanges/events",
          "added /queues/new: +3 published, ready 0 → 3",
          "changed /queues/held: +3 published, 1 delivered, ready 0 → 2, unacknowledged 0 → 1",
          "changed /queues/renewed: Counters were reset, ready 2 → 0",
          "changed /queues/worked: +12 published, 12 acknowledged",
          "changed : 3 dropped as unroutable",
          "deleted /queues/gone",
        ]);
        assert.deepEqual([exchanges, queue, absent], [[vhost?.[0]], [vhost?.[1]], []]);
        assert.deepEqual(
          all?.filter((line) => !line.includes("cluster://")),
          vhost,
        );
        assert.deepEqual(
          results.map(({ complete }) => complete),
          [true, true, true, true, false],
        );
        assert.deepEqual(results[1]?.changes[0]?.after, {
          ...{ published: 3, delivered: 0, acknowledged: 0 },
          ...{ ready: 3, unacknowledged: 0 },
        });
      }),
    ));

  it("names the messages that a run has left or lost", () =>
    withApi({ system: "rabbitmq", url: `http://127.0.0.1:${server().port}` }, async (api) => {
      const { id } = await api.mark(VHOST);
      await inVhost(server(), async (channel) => {
        const take = async (queue: string, noAck = false) =>
          (await channel.get(queue, { noAck })) || assert.fail(`${queue} is empty`);
        const fill = async (queue: string, options = {}) => {
          await channel.assertQueue(queue, options);
          for (let sent = 0; sent < 2; sent++) channel.sendToQueue(queue, Buffer.from("x"));
          await channel.waitForConfirms();
        };
        for (const queue of ["output", "forgotten", "stopped", "looping", "retried", "automatic"]) await fill(queue);
        await channel.assertQueue("attic");
        await fill("picky", { deadLetterExchange: "", deadLetterRoutingKey: "attic" });
        await fill("delay", { messageTtl: 3_600_000, deadLetterExchange: "", deadLetterRoutingKey: "output" });
        for (const queue of ["stopped", "looping", "retried", "picky"]) channel.ack(await take(queue));
        for (let attempt = 0; attempt < 20; attempt++) channel.nack(await take("looping"));
        channel.nack(await take("retried"));
        channel.ack(await take("retried"));
        channel.reject(await take("picky"), false);
        for (const queue of ["forgotten", "forgotten", "automatic", "automatic"])
          await take(queue, queue === "automatic");
        await channel.assertExchange("shop", "topic");
        await channel.assertExchange("news", "fanout");
        await channel.bindQueue("output", "shop", "order.*");
        for (const exchange of ["shop", "news"]) channel.publish(exchange, "orders.paid", Buffer.from("x"));
        await channel.waitForConfirms();
      });
      const result = await api.changes(id);
      assert.deepEqual(listFindings(result), [
        "dead-letter attic",
        "unacknowledged forgotten",
        "unacknowledged looping",
        "unconsumed stopped",
        "unrouted shop",
      ]);
      assert.deepEqual(listConsumed(result), [
        "Consumers acknowledged 0 of 2 messages of forgotten",
        ...["looping", "picky", "stopped"].map((queue) => `Consumers acknowledged 1 of 2 messages of ${queue}`),
        "Consumers acknowledged 2 of 2 messages of retried",
        "Consumers took 2 of 2 messages of automatic",
      ]);
    }));

  it("has a gap in a mark that cannot wait only for a queue whose statistics are behind", () =>
    using(opened(server()), async ({ changes }) => {
      assert.ok(changes?.kind === "items");
      await manage("PUT", "queues/marked/urgent", { durable: true });
      const scan = () => changes.scan(queueAt("urgent", "marked"), { readsValues: true, isUrgent: true }, NEVER);
      const idle = await scan();
      assert.deepEqual([idle.items.length, idle.cursor, idle.gaps], [1, undefined, []]);
      assert.match(say(idle.caveat), /from just before the mark/);
      // The server may happen to collect its statistics between a message and the scan.
      const warning = await inVhost(server(), (channel) =>
        eventually(
          "a gap",
          async () => {
            channel.sendToQueue("urgent", Buffer.from("x"));
            await channel.waitForConfirms();
            return say(coverageWarning(coverageOf(0, ...((await scan()).gaps ?? []))));
          },
          Boolean,
        ),
      );
      assert.match(warning, /The queue urgent was in use just before the mark/);
    }));
}

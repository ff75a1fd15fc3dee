// @needs own:rabbitmq

import { type OwnNeighbour, startOwn } from "../../../dev/servers/neighbours/neighbour";
import { rabbitmq, startRabbit } from "../../../dev/servers/neighbours/rabbitmq";
import { amqpPort, callManagement } from "../../../dev/servers/neighbours/rabbitmq-shop";
import { child, root } from "../../../src/core/address";
import type { Answers } from "../../../src/core/contract/edit";
import { CutProxy } from "../../support/cut-proxy";
import { eventually } from "../../support/eventually";
import { NEVER } from "../../support/session";
import { Broker } from "../../systems/rabbitmq/broker";
import { connected } from "../../systems/rabbitmq/connected";
import { type Contest, describeContests, PROFILE, type Target } from "./contest";

/** The class and method of `basic.get`, which follow the 7 bytes of a frame's header. */
const BASIC_GET = Buffer.from([0, 60, 0, 70]);
/** Frequent statistics shorten the waits for them. */
const CONFIGURATION = [
  "collect_statistics_interval = 500",
  ...["global", "basic", "detailed"].map((name) => `management.sample_retention_policies.${name}.minute = 1`),
];

const queueAt = (name: string) => child(root(PROFILE, "rabbitmq"), "/", "queues", name);

describe("edits of RabbitMQ beside another client", () => {
  let server: OwnNeighbour;
  let management: CutProxy;
  let amqp: CutProxy;
  const broker = new Broker(() => server);

  before(async () => {
    server = await startOwn({
      id: rabbitmq.id,
      start: (place) => startRabbit(place, { configuration: CONFIGURATION }),
    });
    management = await new CutProxy(server.port).start();
    amqp = await new CutProxy(amqpPort(server.dir)).start();
  });

  after(async () => {
    await Promise.all([management?.stop(), amqp?.stop()]);
    await server?.stop();
  });

  type Data = Omit<Target, "plan">;

  const declare = (name: string, settings: object = {}) =>
    broker.put(`queues/%2F/${name}`, { durable: true, arguments: settings });

  /** The other client publishes to the queue. For the same length, it consumes a message first. */
  async function createQueue(name: string, length = 2, settings: object = {}): Promise<Data> {
    await declare(name, settings);
    await broker.fill(name, length);
    await broker.counted(name, length);
    return {
      at: queueAt(name),
      name,
      async change(kind) {
        await connected(server, async (channel) => {
          if (kind === "sameLength") await channel.get(name, { noAck: true });
          if (kind === "recreated") await channel.deleteQueue(name).then(() => channel.assertQueue(name));
          channel.sendToQueue(name, Buffer.from("theirs"));
          await channel.waitForConfirms();
        });
        // Only the statistics show this change.
        if (kind === "sameLength")
          await eventually(
            "the statistics",
            async () => JSON.stringify(await callManagement(server.port, "GET", `queues/%2F/${name}`)),
            (json) => json.includes('"get_no_ack":1,'),
          );
      },
      async hasChange() {
        const queues = JSON.stringify(await callManagement(server.port, "GET", "queues?columns=name"));
        return (
          queues.includes(`"${name}"`) && (await broker.drain(name)).some(({ content }) => `${content}` === "theirs")
        );
      },
    };
  }

  /** It has room for one message, and drops the oldest for a second one. */
  const createLimited = (name: string) => createQueue(name, 0, { "x-max-length": 1 });

  async function createSource(name: string): Promise<Data> {
    await declare(`to-${name}`);
    return createQueue(name);
  }

  async function createLimitedTarget(name: string): Promise<Data> {
    const [{ at }, target] = await Promise.all([createQueue(`from-${name}`, 1), createLimited(name)]);
    return { ...target, at };
  }

  async function createDeadLetters(name: string): Promise<Data> {
    const origin = `origin-${name}`;
    const [data] = await Promise.all([
      createQueue(name, 0),
      createQueue(origin, 2, { "x-dead-letter-exchange": "", "x-dead-letter-routing-key": name }),
    ]);
    await broker.reject(origin, 2, name);
    return data;
  }

  const edit = (
    id: string,
    changes: Contest["changes"],
    create: (name: string) => Promise<Data>,
    answer: (name: string) => Answers = () => ({}),
  ): Contest => ({
    id,
    changes,
    async prepare(name) {
      const data = await create(name);
      return { ...data, plan: (source) => source.plan(id, [data.at], answer(name), NEVER) };
    },
  });

  const REMOVALS = ["added", "sameLength", "recreated"] as const;

  describeContests(
    "rabbitmq",
    () => ({
      connection: { url: `http://127.0.0.1:${management.port}`, amqp: `127.0.0.1:${amqp.port}` },
      proxies: [management, amqp],
      isWrite: (request) =>
        /^(POST|DELETE) /.test(request.toString("latin1", 0, 7)) || request.subarray(7, 11).equals(BASIC_GET),
    }),
    [
      edit("publish", ["added"], createLimited, () => ({ content: Buffer.from("ours") })),
      edit("publishInEditor", ["added"], createLimited, () => ({ document: '{ "payload": "ours" }' })),
      { ...edit("peek", ["added", "recreated"], createQueue, () => ({ count: "10" })), keepsChange: true },
      edit("move", ["added"], createSource, (name) => ({ to: `to-${name}` })),
      { ...edit("move", ["added"], createLimitedTarget, (name) => ({ to: name })), variant: "to a queue with a limit" },
      { ...edit("sendBack", ["added"], createDeadLetters, () => ({ count: "all" })), keepsChange: true },
      edit("purge", REMOVALS, createQueue),
      edit("deleteQueue", REMOVALS, createQueue),
      {
        ...edit("deleteQueue", ["added"], (name) => createQueue(name, 0, { "x-queue-type": "quorum" })),
        variant: "of an empty quorum queue",
      },
    ],
  );
});

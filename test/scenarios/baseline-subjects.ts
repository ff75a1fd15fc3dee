// How a program writes orders to each system, with that system's usual client.
import { connect } from "amqplib";
import { Redis } from "ioredis";
import { Decimal128, MongoClient } from "mongodb";
import { LIBS } from "../../dev/servers/folders";
import { kafkaClient } from "../../dev/servers/kafka-client";
import { withCql } from "../../dev/servers/neighbours/cassandra";
import { stored, tellMemcached } from "../../dev/servers/neighbours/memcached";
import { callManagement, LOGIN } from "../../dev/servers/neighbours/rabbitmq-shop";
import { newTopics } from "../../dev/servers/new-topics";
import { servers } from "../../dev/servers/shared";
import type { Values } from "../../src/core/contract/system";
import { Files } from "../systems/hdfs/files";
import { zkCli } from "../systems/zookeeper/tools";

export interface Subject {
  /** What the editor's profile has beside the values of the connection. */
  readonly values?: Values;
  /** The paths that the editor marks, and that its user has excluded. */
  readonly marked: readonly string[];
  readonly excluded?: readonly string[];
  /** The marked place as an argument of the command line. */
  readonly url: string;
  /** Writes one order for each ID. */
  write(ids: readonly string[]): Promise<unknown>;
}

const NAME = "baselines";
const EMAIL = "erin.ray@example.com";
const DATABASE_URL = "postgres://app:correcthorse@dbhost/shop";

/** The parts of those two, none of which a baseline may have. */
export const SECRETS = /erin|ray|example|correcthorse/;

const buildOrder = (id: string) => ({ id, total: 12.5, roles: { owner: "shop", buyer: "web", [EMAIL]: "editor" } });
const formatOrder = (id: string): string => JSON.stringify(buildOrder(id));

/** The port of the first server of a connection. */
const findPort = (values: Values): number => Number(/:(\d+)/.exec(JSON.stringify(values))?.[1]);

/** By system. Each function prepares its place, and gets the values of a connection to the server. */
export const SUBJECTS: Readonly<Record<string, (values: Values) => Promise<Subject>>> = {
  async redis({ url }) {
    return {
      marked: ["9"],
      url: `${url}/9`,
      async write(ids) {
        const redis = new Redis(`${url}/9`);
        for (const id of ids)
          await redis.hset(`order:${id}:${DATABASE_URL}`, { id, total: 12.5, [`to:${EMAIL}`]: "x" });
        await redis.quit();
      },
    };
  },

  async memcached(values) {
    const port = findPort(values);
    return {
      marked: [],
      url: `memcached://127.0.0.1:${port}`,
      write: (ids) =>
        tellMemcached(
          port,
          ids.flatMap((id) => stored(`order:${id}:${DATABASE_URL}`, formatOrder(id))),
        ),
    };
  },

  async kafka() {
    const [{ brokers }, topic] = [servers().kafka, `${NAME}-orders`];
    const kafka = kafkaClient(brokers);
    const admin = kafka.admin();
    await admin.connect();
    await newTopics(admin, { topic }).finally(() => admin.disconnect());
    return {
      marked: ["topics", topic],
      url: `kafka://${brokers[0]}/${topic}`,
      async write(ids) {
        const producer = kafka.producer();
        await producer.connect();
        const messages = ids.map((id) => ({ key: id, value: formatOrder(id), headers: { [EMAIL]: "cc" } }));
        await producer.send({ topic, messages }).finally(() => producer.disconnect());
      },
    };
  },

  async hdfs({ url }) {
    const files = new Files(servers().hdfs);
    await files.mkdir(NAME, EMAIL);
    return {
      marked: [NAME],
      url: `${url}#hdfs/${NAME}`,
      async write(ids) {
        for (const id of ids) await files.write([NAME, EMAIL, `order-${id}.json`], Buffer.from(formatOrder(id)));
      },
    };
  },

  async mongodb({ url }) {
    return {
      marked: [NAME],
      url: `${url}/${NAME}`,
      async write(ids) {
        const client = await MongoClient.connect(`${url}`);
        await client
          .db(NAME)
          .collection("orders")
          .insertMany(ids.map((id) => ({ ...buildOrder(id), total: new Decimal128("12.50") })))
          .finally(() => client.close());
      },
    };
  },

  async cassandra(values) {
    const port = findPort(values);
    const execute = (statements: readonly string[]) =>
      withCql(port, async (client) => {
        for (const statement of statements) await client.execute(statement);
      });
    await execute([
      `CREATE KEYSPACE IF NOT EXISTS ${NAME} WITH replication = {'class':'SimpleStrategy','replication_factor':1}`,
      `CREATE TABLE IF NOT EXISTS ${NAME}.orders (id text PRIMARY KEY, total decimal, roles map<text, text>)`,
    ]);
    return {
      marked: [NAME],
      url: `cassandra://127.0.0.1:${port}/${NAME}`,
      write: (ids) => execute(ids.map((id) => `INSERT INTO ${NAME}.orders JSON '${formatOrder(id)}'`)),
    };
  },

  async rabbitmq(values) {
    const [port, queue] = [findPort(values), `orders:${DATABASE_URL}`];
    await callManagement(port, "PUT", `vhosts/${NAME}`, {});
    await callManagement(port, "PUT", `permissions/${NAME}/guest`, { configure: ".*", write: ".*", read: ".*" });
    await callManagement(port, "PUT", `queues/${NAME}/${encodeURIComponent(queue)}`, { durable: true });
    const { listeners } = (await callManagement(port, "GET", "overview")) as {
      listeners: { protocol: string; port: number }[];
    };
    const amqp = listeners.find(({ protocol }) => protocol === "amqp")?.port;
    return {
      marked: [NAME],
      url: `http://127.0.0.1:${port}#rabbitmq/${NAME}`,
      async write(ids) {
        const connection = await connect({ hostname: "127.0.0.1", port: amqp, vhost: NAME, ...LOGIN });
        const channel = await connection.createConfirmChannel();
        for (const id of ids) channel.sendToQueue(queue, Buffer.from(formatOrder(id)));
        await channel.waitForConfirms().finally(() => connection.close());
      },
    };
  },

  async zookeeper(values) {
    const place = { libs: LIBS, dir: "", port: findPort(values) };
    await zkCli(place, `create /${NAME}`, `create /${NAME}/orders`, `create /${NAME}/private x digest:ann:hash:cdrwa`);
    return {
      values: { chroot: `/${NAME}` },
      marked: [],
      excluded: ["private"],
      url: `zookeeper://127.0.0.1:${place.port}/${NAME}`,
      write: (ids) => zkCli(place, ...ids.map((id) => `create /${NAME}/orders/${id} ${formatOrder(id)}`)),
    };
  },
};

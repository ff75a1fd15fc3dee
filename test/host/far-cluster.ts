import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { hdfsDfs, startHdfs } from "../../dev/servers/hdfs";
import { startKafka } from "../../dev/servers/kafka";
import { kafkaClient } from "../../dev/servers/kafka-client";
import type { Neighbour } from "../../dev/servers/neighbours/neighbour";
import { NEIGHBOURS } from "../../dev/servers/neighbours/neighbours";
import { freePort } from "../../dev/servers/process";
import { redisCli, startRedis } from "../../dev/servers/redis";
import { eventually } from "../support/eventually";

export const GREETING = "hello from the far side";

type FarServer = Pick<Neighbour, "id" | "start" | "connection">;

const hdfs: FarServer = {
  id: "hdfs",
  connection: (port) => ({ url: `http://hdfs.corp.test:${port}`, user: "hadoop" }),
  async start(place) {
    const settings = { "dfs.datanode.hostname": "db.corp.test" };
    const server = await startHdfs({ ...place, httpPort: place.port, rpcPort: await freePort(), settings });
    const file = join(place.dir, "greeting");
    writeFileSync(file, GREETING);
    await hdfsDfs(server, ["-put", file, "/greeting"]);
  },
};

const kafka: FarServer = {
  id: "kafka",
  connection: (port) => ({ brokers: [`kafka.corp.test:${port}`] }),
  async start(place) {
    const [port, controllerPort] = [await freePort(), await freePort()];
    const near = `PLAINTEXT://localhost:${port}`;
    const properties = {
      listeners: `${near},FAR://localhost:${place.port},CONTROLLER://localhost:${controllerPort}`,
      "advertised.listeners": `${near},FAR://db.corp.test:${place.port}`,
      "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,FAR:PLAINTEXT,CONTROLLER:PLAINTEXT",
    };
    const { brokers } = await startKafka({ ...place, port, controllerPort, properties });
    const producer = kafkaClient(brokers, { retry: { retries: 10 } }).producer();
    await producer.connect();
    await producer.send({ topic: "greeting", messages: [{ value: GREETING }] }).finally(() => producer.disconnect());
  },
};

const redis: FarServer = {
  id: "redis",
  connection: (port) => ({ url: `redis://redis.corp.test:${port}` }),
  async start(place) {
    const options = {
      enabled: "yes",
      port: `${await freePort()}`,
      "announce-hostname": "db.corp.test",
      "preferred-endpoint-type": "hostname",
    };
    const args = Object.entries(options).flatMap(([name, value]) => [`--cluster-${name}`, value]);
    const server = await startRedis({ ...place, args });
    await redisCli(server, ["cluster", "addslotsrange", "0", "16383"]);
    await eventually("the cluster is up", async () => /state:ok/.test(await redisCli(server, ["cluster", "info"])));
    await redisCli(server, ["set", "greeting", GREETING]);
  },
};

/** One server of each system, under names that only the far side of a route resolves. The first three also announce one. */
export const FAR_SERVERS: readonly FarServer[] = [
  hdfs,
  kafka,
  redis,
  ...NEIGHBOURS.map(
    (neighbour): FarServer => ({
      id: neighbour.id,
      connection: (port) =>
        JSON.parse(JSON.stringify(neighbour.connection(port)).replace("localhost", `${neighbour.id}.corp.test`)),
      async start(place) {
        await neighbour.start(place);
        // The others list something even without data.
        if (neighbour.forgets) await neighbour.fill(place);
      },
    }),
  ),
];

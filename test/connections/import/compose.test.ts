import assert from "node:assert/strict";
import { importProject } from "./project";

describe("importing Compose files", () => {
  const INTERPOLATED = `"\${PORT:-\${OTHER-7000}}:6379"`;
  const PORTS = {
    "7000:6379": "localhost:7000",
    "127.0.0.2:7000:6379/tcp": "127.0.0.2:7000",
    '"[::1]:7000:6379"': "[::1]:7000",
    "7000-7002:6378-6380": "localhost:7001",
    "{target: 6379, published: 7000, host_ip: 0.0.0.0}": "localhost:7000",
    [INTERPOLATED]: "localhost:7000",
    "6379": undefined,
    "127.0.0.1::6379": undefined,
    "7000-7002:6379": undefined,
    "7000:6379/udp": undefined,
  };
  for (const [entry, address] of Object.entries(PORTS)) {
    it(`reads the port ${entry}`, async () => {
      const { targets, skipped } = await importProject({
        "compose.yml": `services: {a: {image: redis, ports: [${entry}]}}`,
      });
      assert.deepEqual(targets, address ? [`redis://${address}`] : []);
      assert.equal(skipped.length, address ? 0 : 1);
    });
  }

  it("gives a Redis Cluster the ports of its other nodes, and of no other server", async () => {
    const node = (ports: string) => `{image: redis:7, command: redis-server --cluster-enabled yes, ports: [${ports}]}`;
    const { values, selected } = await importProject({
      "compose.yml": `services:
  redis-1: ${node("7001:6379")}
  redis-2: ${node("7002:6379")}
  redis-3: ${node("7003:6379")}
  redis-4: ${node("")}
  cache: {image: redis, ports: [6379:6379]}
  sessions: {image: redis, ports: [6380:6379]}`,
    });
    const find = (port: number) => values.find(({ url }) => url === `redis://localhost:${port}`);
    assert.ok(selected.includes("redis://localhost:7001"));
    assert.deepEqual(find(7001), { url: "redis://localhost:7001", nodes: ["localhost:7002", "localhost:7003"] });
    assert.deepEqual(find(6379), { url: "redis://localhost:6379" });
  });

  it("applies anchors, extends, .env and overrides, and leaves out tools", async () => {
    const { values, secrets, skipped } = await importProject({
      ".env": "PW=from env",
      "compose.yml": `x-base: &base {image: "registry.example:5000/library/redis:8"}
services:
  a:
    <<: *base
    ports: [1:6379]
    command: sh -c 'redis-server --requirepass "$$SECRET"'
    environment: [SECRET=$PW]
  b: {extends: a, command: [--requirepass, a$$b], ports: !override [3:6379]}
  c: {image: mongo, ports: [4:27017], environment: {MONGO_INITDB_ROOT_USERNAME: root}}
  d: {image: memcached, ports: [5:11211]}
  ui: {image: mongo-express, ports: [6:27017]}
  exporter: {image: bitnami/redis-exporter, ports: [7:6379]}`,
      "compose.override.yml": `services:
  a: {ports: !override [2:6379]}
  c: {environment: [MONGO_INITDB_ROOT_PASSWORD=x=y]}
  d: !reset null`,
    });
    assert.deepEqual(skipped, []);
    assert.deepEqual(values, [
      { url: "redis://localhost:2" },
      { url: "redis://localhost:3" },
      { url: "mongodb://localhost:4", user: "root" },
    ]);
    assert.deepEqual(
      secrets.map(({ password }) => password),
      ["from env", "a$b", "x=y"],
    );
  });

  for (const [service, targets, evidence] of [
    ['a: {image: redislabs/redismod, ports: ["7000:6379"]}', ["redis://localhost:7000"], "port 6379"],
    ["a: {build: ., ports: [{target: 27017, published: 1}]}", ["mongodb://localhost:1"], "port 27017"],
    ["a: {build: ., command: /bin/redis-server --port 2, ports: [1:2]}", ["redis://localhost:1"], "redis-server"],
    [
      "a: {build: ., ports: [1:1], environment: [KAFKA_LISTENERS=OUT://localhost:1]}",
      ["localhost:1"],
      "KAFKA_LISTENERS",
    ],
    ["a: {image: lensesio/fast-data-dev, ports: [9092:9092, 1:2181]}", ["localhost:9092", "localhost:1"], "port 9092"],
    ["redis: {build: ., environment: {REDIS_PORT_NUMBER: 2}, ports: [1:2]}", ["redis://localhost:1"], "the name"],
  ] as const) {
    it(`guesses the system of ${service}`, async () => {
      const found = await importProject({ "compose.yml": `services: {${service}}` });
      assert.deepEqual([found.targets, found.skipped], [targets, []]);
      assert.ok(found.details.includes(`is a guess, from ${evidence}`), found.details);
    });
  }

  it("names a service that is built from a server's folder, or has AMQP's port", async () => {
    for (const service of ["build: ./docker/redis/", "build: {context: mongo}", "build: ., ports: [5672:5672]"]) {
      const { targets, skipped } = await importProject({ "compose.yml": `services: {one: {${service}}}` });
      assert.deepEqual([targets, skipped.length], [[], 1], service);
    }
  });

  for (const [worker, url] of [
    ["image: confluentinc/cp-kafka-connect, environment: [CONNECT_BOOTSTRAP_SERVERS=k:29092]", "http://localhost:1"],
    ["image: quay.io/debezium/connect, environment: [BOOTSTRAP_SERVERS=k:29092, REST_PORT=9]", "http://localhost:2"],
    [
      "image: my-connect, environment: [CONNECT_CONFIG_STORAGE_TOPIC=c, CONNECT_LISTENERS=https://:9]",
      "https://localhost:2",
    ],
    ["image: debezium/connect, environment: [BOOTSTRAP_SERVERS=other:9092]", undefined],
    ["image: redpandadata/connect", undefined],
    ["build: ., environment: [BOOTSTRAP_SERVERS=k:29092]", undefined],
  ])
    it(`finds ${url ?? "no Connect"} in ${worker}`, async () => {
      const { values } = await importProject({
        "compose.yml": `services: {k: {image: apache/kafka, ports: [9092:9092]}, w: {${worker}, ports: [1:8083, 2:9]}}`,
      });
      assert.deepEqual(
        values.map((found) => found["connect.url"]),
        [url],
      );
    });

  it("names what may be a server but is not imported, and no application", async () => {
    const { targets, skipped } = await importProject({
      ".env": "KAFKA_LISTENERS=OUT://:9092",
      "compose.yml": `services:
  sentinel: {image: bitnami/redis-sentinel, ports: [1:26379]}
  cache: {build: ., expose: [6379]}
  app: {build: ., ports: [6379:80, 9000-9100:9000-9100], env_file: .env, environment: [KAFKA_BROKERS, REDIS_PASSWORD]}
  connect: {image: confluentinc/cp-kafka-connect, ports: [8083:8083]}`,
    });
    assert.deepEqual(targets, []);
    assert.deepEqual(skipped, [
      "compose.yml: The image is not a known one, and no port or variable shows which server it runs.",
      "compose.yml: Port 6379 is not published at a fixed port of the host. Add “127.0.0.1:6380:6379” to the service's “ports”.",
    ]);
  });

  const broker = (id: number, ports: string, listeners: string) => `
  k${id}: {image: apache/kafka, ports: [${ports}], environment: {KAFKA_ZOOKEEPER_CONNECT: z, KAFKA_ADVERTISED_LISTENERS: "${listeners}"}}`;

  it("takes brokers with a ZooKeeper or a controller at localhost for separate clusters", async () => {
    for (const name of ["ZOOKEEPER_CONNECT", "CONTROLLER_QUORUM_BOOTSTRAP_SERVERS"]) {
      const brokers = [1, 2].map((id) => broker(id, `"909${id}:909${id}"`, `OUT://localhost:909${id}`));
      const yaml = `services:${brokers.join("")}`.replaceAll("ZOOKEEPER_CONNECT: z", `${name}: "localhost:2181"`);
      const { values } = await importProject({ "compose.yml": yaml });
      assert.deepEqual(
        values.map((one) => one.brokers),
        [["localhost:9091"], ["localhost:9092"]],
      );
    }
  });

  it("gives the line that publishes a port", async () => {
    const { unpublished } = await importProject({
      "compose.yml": `services:${broker(1, "", "IN://k1:1,OUT://localhost:2")}\n  cache: {image: redis, ports: [6379]}`,
    });
    assert.deepEqual(unpublished, [
      { system: "kafka", service: "k1", line: "127.0.0.1:2:2" },
      { system: "redis", service: "cache", line: "127.0.0.1:6379:6379" },
    ]);
  });

  it("prefers the listener for the host", async () => {
    const { values } = await importProject({
      "compose.yml": `services:${broker(1, "1:1, 2:2", "IN://k1:1,OUT://localhost:2")}`,
    });
    assert.deepEqual(values, [{ brokers: ["localhost:2"] }]);
  });

  it("maps the advertised addresses of a cluster, and adds its registry", async () => {
    const { values } = await importProject({
      "compose.yml": `services:${broker(1, "1:9092", "PLAINTEXT://k1:9092")}${broker(2, "2:9092", "PLAINTEXT://k2:9092")}
  registry: {image: confluentinc/cp-schema-registry, ports: [3:8081]}`,
    });
    const hostMap = { "k1:9092": "localhost:1", "k2:9092": "localhost:2" };
    assert.deepEqual(values, [
      { brokers: ["localhost:1", "localhost:2"], hostMap, "registry.url": "http://localhost:3" },
    ]);
  });
});

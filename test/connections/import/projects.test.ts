import assert from "node:assert/strict";
import { join, resolve } from "node:path";
import { isConfigFile, listProjectFiles, PATTERNS } from "../../../src/connections/import/list-files";
import { preselect } from "../../../src/connections/import/preselect";
import { importProject } from "./project";

const CACHE = 'services:\n  cache: {image: redis, ports: ["6380:6379"]}\n';
const REDIS = "redis://localhost:6380";
const mongo = (port: string) => `services: {db: {image: mongo, ports: ["${port}:27017"]}}`;
const kafka = (listeners: string) =>
  `services:\n  bus: {image: apache/kafka, ports: [9092:9092], environment: ["KAFKA_ADVERTISED_LISTENERS=${listeners}"]}\n`;

describe("the servers of a project", () => {
  const CASES: readonly (readonly [title: string, files: Record<string, string>, ...selected: string[]])[] = [
    ["a Compose file of any name", { "infra.yml": CACHE }, REDIS],
    [
      "an included file",
      {
        "compose.yml": `include: [db/a.yml]\n${CACHE}`,
        ".env": "P=1",
        "db/a.yml": `include: [../compose.yml]\n${mongo("$P")}`,
      },
      REDIS,
      "mongodb://localhost:1",
    ],
    [
      "the main stack alone",
      {
        "compose.yml": `${CACHE}  seed: {image: redis, command: redis-cli -h cache ping}`,
        "compose.other.yml": CACHE.replace("6380", "6381"),
        ".env.example": "MEMCACHED_HOST=127.0.0.1",
        "src/test/resources/application.properties": "spring.data.mongodb.uri=mongodb://localhost/old",
        "docs/compose.yml": "services: {a: {image: memcached}}",
        "tools/compose.yml": mongo("1"),
      },
      REDIS,
    ],
    ["the tests' stack if there is no other", { "test/compose.yml": CACHE }, REDIS],
    ["a stack of several files", { "docker/a.yml": CACHE, "docker/b.yml": mongo("1") }, REDIS, "mongodb://localhost:1"],
    ["a template's port", { "compose.yml": mongo("${P}"), ".env.example": "P=1" }, "mongodb://localhost:1"],
    [
      "the port of .env, not of its template",
      { "compose.yml": mongo("${P}"), ".env.example": "P=1", ".env": "P=2" },
      "mongodb://localhost:2",
    ],
    ["nothing in a replaced template", { ".env.example": `URL=${REDIS}`, ".env": "URL=redis://a.example.com" }],
    [
      "a cluster in one container",
      { "compose.yml": 'services: {redis-cluster: {build: ., ports: ["7000-7005:7000-7005"]}}' },
      "redis://localhost:7000",
    ],
    [
      "one node of a replica set",
      {
        "compose.yml":
          "services: {a: &a {image: mongo, command: --replSet r, ports: [1:27017]}, b: {<<: *a, ports: [2:27017]}}",
      },
      "mongodb://localhost:1",
    ],
    ["a single broker with an unknown address", { "compose.yml": kafka("PLAINTEXT://$IP:9092") }, "localhost:9092"],
    [
      ".NET's connection strings",
      {
        "appsettings.json":
          '{ // local\n"ConnectionStrings": {"Redis": "localhost:6380,password=pw", "Shop": "mongodb://localhost:1", "Sql": "Server=a;Password=b",}}',
      },
      `${REDIS} pw`,
      "mongodb://localhost:1",
    ],
    [
      "the default port of Cloud Stream's binder",
      {
        "application.yml":
          'spring.cloud.stream.kafka.binder: {brokers: "localhost,localhost:1", defaultBrokerPort: 19092}',
      },
      "localhost:19092, localhost:1",
    ],
    [
      "the binder's default host with that port",
      { "application.properties": "spring.cloud.stream.kafka.binder.default-broker-port=19092" },
      "localhost:19092",
    ],
    ["ABP's Redis", { "appsettings.json": '{"Redis": {"IsEnabled": true, "Configuration": "localhost:6380"}}' }, REDIS],
    [
      "ABP's Redis with options",
      { "appsettings.json": '{"Redis": {"Configuration": "localhost:6380,password=pw"}}' },
      `${REDIS} pw`,
    ],
    [
      "the system that names its file",
      { "config/redis.yml": "address: [localhost:6380]\npassword: pw" },
      `${REDIS} pw`,
    ],
    [
      ".NET's variables",
      { ".env": "Kafka__BootstrapServers=localhost:19092\nConnectionStrings__Redis=localhost:6380,password=pw" },
      "localhost:19092",
      `${REDIS} pw`,
    ],
    [
      ".NET's variables with default ports",
      { ".env": "Kafka__BootstrapServers=localhost:9092\nConnectionStrings__Redis=localhost:6379" },
      "localhost:9092",
      "redis://localhost:6379",
    ],
    ["Quarkus' broker", { "application.properties": "kafka.bootstrap.servers=localhost:9092" }, "localhost:9092"],
    [
      "Quarkus' development profile",
      {
        "application.properties":
          "%prod.kafka.bootstrap.servers=localhost:1\n%dev.kafka.bootstrap.servers=localhost:2\nkafka.bootstrap.servers=localhost:3",
      },
      "localhost:2",
    ],
    [
      "Go's settings",
      { "config.yaml": 'redis: {addr: "localhost:6380"}\npassword: other\nmetrics: localhost:9092' },
      REDIS,
    ],
    [
      "nothing in the files of other tools",
      {
        ".woodpecker.yml": `steps: []\n${CACHE}`,
        "job.yml": "services:\n  - {name: a, image: redis}",
        "chart/application.yaml": "apiVersion: v1\na: {{ b }}: [",
        "config/a.yml": "redis: [",
        "openapi.yaml": "#".repeat(300_000),
      },
    ],
  ];
  for (const [title, files, ...expected] of CASES)
    it(`selects ${title}, without a message`, async () => {
      const { selected, skipped } = await importProject(files);
      assert.deepEqual([selected, skipped], [expected, []]);
    });

  it("says why a file with the name of a system cannot be read", async () => {
    for (const [content, line] of [
      ["```yml\naddress: [localhost:6380]\n```", 1],
      ["address: [localhost:6380]\npassword:\u00a0pw\n", 2],
    ] as const) {
      const { skipped } = await importProject({ "config/redis.yml": content });
      assert.deepEqual(skipped, [`${join("config", "redis.yml")}: Invalid YAML in line ${line}.`]);
    }
  });

  it("says why a chosen file cannot be read", async () => {
    const { skipped } = await importProject({ "a.yml": "redis: [" }, {}, { isChosen: true });
    assert.deepEqual(skipped, ["a.yml: Invalid YAML in line 1."]);
  });

  it("keeps the host map of the main stack", async () => {
    const { candidates } = await importProject({
      "docker-compose.yml": kafka("A://bus:9092"),
      "demo/docker-compose.yml": kafka("A://other:9092"),
    });
    assert.deepEqual(
      preselect(candidates, []).map(({ values }) => values.hostMap),
      [{ "bus:9092": "localhost:9092" }],
    );
  });

  it("proposes a free port for each server of the main stack", async () => {
    const { selected, unpublished } = await importProject({
      "compose.yml": "services: {a: {image: redis}, b: {image: redis}, c: {image: redis, command: --port $UNSET}}",
      "compose.test.yml": CACHE,
    });
    assert.deepEqual(
      [selected, unpublished.map(({ line }) => line)],
      [[], ["127.0.0.1:6379:6379", "127.0.0.1:6380:6379"]],
    );
  });

  it("opens few of thousands of YAML files, and the stack among them", async () => {
    const root = resolve("project");
    const stack = join(root, "z/local/infra.yml");
    const yaml = [...Array.from({ length: 5_000 }, (_, index) => join(root, `api/${index}.yml`)), stack];
    const { files, skipped } = await listProjectFiles(root, async (glob) => (glob === PATTERNS.at(-1) ? yaml : []));
    assert.deepEqual([files.length, files.includes(stack), skipped], [500, true, []]);
    assert.deepEqual(["a/.env", "A.YML", "node_modules/a.yml", "a.json"].filter(isConfigFile), ["a/.env", "A.YML"]);
  });
});

describe("the servers of a dev container", () => {
  const select = async (stack: string, editor = "", isInDevContainer = true) => {
    const files = {
      ".devcontainer/devcontainer.json": '{"dockerComposeFile": ["../compose.yml", "app.yml"], "service": "app",}',
      ".devcontainer/app.yml": `services: {app: {build: ., ${editor}}}`,
      "compose.yml": stack,
      ".env": "REDIS_URL=redis://:pw@cache",
    };
    return (await importProject(files, {}, { isInDevContainer })).selected;
  };

  it("are reached by name, with or without published ports", async () => {
    assert.deepEqual(await select(CACHE), ["redis://cache:6379 pw"]);
    assert.deepEqual(await select("services: {cache: {image: redis}}"), ["redis://cache:6379 pw"]);
    assert.deepEqual(await select(kafka("OUT://localhost:9092,IN://bus:1")), ["bus:1"]);
    assert.deepEqual(await select("services: {n: {image: hadoop-namenode}, d: {image: hadoop-datanode}}"), [
      "http://n:9870",
    ]);
  });

  it("are at localhost if the editor shares their network", async () => {
    assert.deepEqual(await select(CACHE, "network_mode: 'service:cache'"), ["redis://localhost:6379 pw"]);
  });

  it("are at their published ports on the host", async () => {
    assert.deepEqual(await select(CACHE, "", false), [`${REDIS} pw`]);
    assert.deepEqual(await select(CACHE, "network_mode: host"), [`${REDIS} pw`]);
  });

  it("exclude other networks, and names that could be remote", async () => {
    assert.deepEqual(await select(CACHE, "networks: [other]"), []);
    assert.deepEqual(await select(CACHE.replace("cache", "cache.example.com")), []);
  });
});

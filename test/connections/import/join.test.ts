import assert from "node:assert/strict";
import * as fc from "fast-check";
import { importProject } from "./project";

const cache = (port: number, more = "") => `services:\n  cache: {image: redis, ports: ["${port}:6379"], ${more}}`;
const URL = "REDIS_URL=redis://:pw@cache:6379";

describe("joining a client's settings with its Compose service", () => {
  for (const [title, files] of Object.entries<Record<string, string>>({
    ".env": { "compose.yml": cache(6380), ".env": URL },
    "a template": { "compose.yml": cache(6380), ".env.example": URL },
    Spring: {
      "deploy/infra.yml": cache(6380),
      "api/src/main/resources/application-docker.yml": "spring.redis: {host: cache, password: pw}",
    },
    "a container's name": { "compose.yml": cache(6380, "container_name: c1"), ".env": URL.replace("cache", "c1") },
    env_file: { "a/compose.yml": cache(6380, "env_file: ../b/app.env"), "b/app.env": URL },
    "the server, not a template": {
      "compose.yml": cache(6380, "command: --requirepass pw"),
      ".env.example": URL.replace("pw", "changeme"),
    },
    "a mounted redis.conf": {
      "compose.yml": cache(6380, "command: redis-server /etc/r/redis.conf, volumes: ['./conf:/etc/r:ro']"),
      "conf/redis.conf": '# requirepass no\nrequirepass "pw"',
    },
  }))
    it(`gives one row with the login of ${title}`, async () => {
      const { selected, targets, skipped } = await importProject(files);
      assert.deepEqual([selected, targets.length, skipped], [["redis://localhost:6380 pw"], 1, []]);
    });

  for (const [title, files] of Object.entries<Record<string, string>>({
    "another port": { ".env": URL.replace("6379", "6380") },
    "a remote host": {
      "compose.yml": cache(6380, "hostname: cache.example.com"),
      ".env": URL.replace("cache", "cache.example.com"),
    },
    TLS: { ".env": URL.replace("redis:", "rediss:") },
    production: { ".env.production": URL },
    "an unknown profile": { "application.yml": "spring.profiles: cloud\nspring.redis: {host: cache, password: pw}" },
    "a replaced template": { ".env": "", ".env.example": URL },
    "an example": { "examples/.env": URL },
    "a nearer stack": { "b/compose.yml": cache(6381), "b/.env": URL },
    "a nearer stack without ports": { "b/compose.yml": "services: {cache: {image: redis}}", "b/.env": URL },
    "a stack at the same port": { "b/compose.yml": cache(6380, "command: --requirepass pw") },
    "the client of a stack at the same port": { "b/compose.yml": cache(6380), "b/.env": URL },
    "a local client of a stack at the same port": {
      "b/compose.yml": cache(6380, "command: --requirepass pw"),
      "b/.env": "REDIS_URL=redis://:pw@localhost:6380",
    },
    "a local client of a nearer stack": {
      "b/compose.yml": cache(6380),
      "b/.env": "REDIS_URL=redis://:pw@localhost:6380",
    },
    "a client beside another stack": { "docker/compose.yml": cache(6380), "docker/.env": URL },
    "a test at the same port": { ".env.test": "REDIS_URL=redis://:pw@localhost:6380" },
    "a remote server in env_file": {
      "compose.yml": cache(6380, "env_file: .env"),
      ".env": "REDIS_HOST=a.example.com\nREDIS_PASSWORD=pw",
    },
    "a file outside the project": {
      "compose.yml": cache(6380, "command: /r.conf, volumes: ['../r.conf:/r.conf']"),
      "../r.conf": "requirepass pw",
    },
  }))
    it(`does not use the password of ${title}`, async () => {
      const { selected } = await importProject({ "compose.yml": cache(6380), ...files });
      assert.deepEqual(selected, ["redis://localhost:6380"]);
    });

  it("selects the client that has the password", async () => {
    const { selected } = await importProject({ "compose.yml": cache(6380), ".env": `JOBS=redis://cache/1\n${URL}` });
    assert.deepEqual(selected, ["redis://localhost:6380 pw"]);
  });

  it("joins nothing if two stacks are equally near, or the stack is a sibling's", async () => {
    for (const folders of [["docker/a", "docker/b"], ["other"]]) {
      const stacks = Object.fromEntries(folders.map((folder, index) => [`${folder}/compose.yml`, cache(6380 + index)]));
      const { candidates } = await importProject({ ...stacks, "api/.env": URL });
      assert.deepEqual(
        candidates.flatMap(({ secrets, values }) => (secrets.password ? values.url : [])),
        ["redis://cache:6379"],
      );
    }
  });

  it("keeps MongoDB's database, and looks for each user where it was created", async () => {
    const stack = (more: string) => `services: {db: {image: mongo, ports: [1:27017], ${more}}}`;
    const own = await importProject({ "compose.yml": stack(""), ".env": "URL=mongodb://app:pw@db/shop" });
    assert.deepEqual(own.values, [{ url: "mongodb://localhost:1/shop", user: "app" }]);
    const root = await importProject({
      "compose.yml": stack("environment: [MONGO_INITDB_ROOT_USERNAME=root, MONGO_INITDB_ROOT_PASSWORD=pw]"),
      ".env": "URL=mongodb://db/shop",
    });
    assert.deepEqual(root.values, [{ url: "mongodb://localhost:1/shop?authSource=admin", user: "root" }]);
  });

  it("moves a client of Kafka's internal listener to the published one", async () => {
    const { values } = await importProject({
      "compose.yml":
        'services: {k: {image: apache/kafka, ports: [2:2], environment: ["KAFKA_ADVERTISED_LISTENERS=IN://k:1,OUT://localhost:2"]}}',
      ".env": "KAFKA_BROKERS=k:1",
    });
    assert.deepEqual(values, [{ brokers: ["localhost:2"] }]);
  });

  it("gives each of any stacks the password beside it", () =>
    fc.assert(
      fc.property(fc.shuffledSubarray([".", "a", "a/b", "c", "docker", "demo", "a/deploy"]), async (folders) => {
        const files = folders.flatMap((folder, index) => [
          [`${folder}/compose.yml`, cache(7000 + index)],
          [`${folder}/.env`, URL.replace("pw", `pw${index}`)],
        ]);
        const { candidates } = await importProject(Object.fromEntries(files));
        assert.deepEqual(
          candidates.map(({ values, secrets }) => `${values.url} ${secrets.password}`).sort(),
          folders.map((_, index) => `redis://localhost:${7000 + index} pw${index}`),
        );
      }),
      { numRuns: 8 },
    ));
});

// The expected servers are those of `docker compose config`, `@next/env`, dotenv-flow and Spring Boot's `Profiles`.
import assert from "node:assert/strict";
import { importProject } from "./project";

type Files = Readonly<Record<string, string>>;

const url = (port: number | string, name = "REDIS_URL") => `${name}=redis://localhost:${port}\n`;
const spring = (port: number, profiles = "") =>
  `spring:\n  profiles: { ${profiles} }\n  data.redis: { host: localhost, port: ${port} }\n`;
const stack = (port: number | string) => `services:\n  cache: { image: redis, ports: ["${port}:6379"] }\n`;
const override = (port: number) => `services:\n  cache:\n    ports: !override ["${port}:6379"]\n`;
const GROUP = "REDIS_HOST=localhost\nREDIS_PORT=6379\n";
const VARIABLE_STACK = stack("${P:-6379}");

const withProfile = (profiles: string, used = "laptop"): Files => ({
  "application.yml": spring(6379, profiles),
  "application-dev.yml": spring(6380),
  [`application-${used}.yml`]: spring(6390),
});

/** In each project, the application uses only port 6390. */
const PROJECTS: Readonly<Record<string, Files>> = {
  "an active profile": withProfile("active: laptop"),
  "a default profile": withProfile("default: laptop"),
  "an active profile beside a default one": withProfile("active: laptop, default: dev"),
  "the last of two active profiles": withProfile("active: [dev, laptop]"),
  "an active profile named like a test": withProfile("active: test", "test"),
  "an active profile from a placeholder": withProfile('active: "${STAGE:laptop}"'),
  "a group within a group": withProfile("active: a, group: { a: b, b: [a, laptop] }"),
  "application-default.yml": withProfile("", "default"),
  "a profile that .env activates": { ...withProfile("active: dev"), ".env": "SPRING_PROFILES_ACTIVE=laptop" },
  "an inactive profile with another system": {
    ...withProfile("active: local", "local"),
    "application-dev.yml": "spring.kafka.bootstrap-servers: localhost:9092",
  },
  "a port in .env.local": { ".env": GROUP, ".env.local": "REDIS_PORT=6390" },
  "a host in .env.local": { ".env": "REDIS_HOST=cache\nREDIS_PORT=6390", ".env.local": "REDIS_HOST=localhost" },
  "a placeholder that .env.local fills": { ".env": `P=6379\n${url("${P}")}`, ".env.local": "P=6390" },
  ".env.development.local": { ".env.development": url(6379), ".env.development.local": url(6390) },
  "the order of Next.js": { ".env.development": GROUP, ".env.local": "REDIS_PORT=6390" },
  "the order of dotenv-flow": {
    ".env.development": url(6390),
    ".env.local": url(6379),
    "package.json": '{ "dependencies": { "dotenv-flow": "4" } }',
  },
  "a variable that a layer empties": {
    ".env": `${url(6390)}KAFKA_BROKERS=localhost:9092`,
    ".env.local": "KAFKA_BROKERS=",
  },
  "an override of the other name": { "compose.yaml": stack(6379), "docker-compose.override.yml": override(6390) },
  "two usual Compose files": { "docker-compose.yml": stack(6390), "docker-compose.yaml": stack(6379) },
  "two overrides": {
    "compose.yml": stack(1),
    "compose.override.yml": override(6390),
    "compose.override.yaml": override(6379),
  },
  COMPOSE_FILE: {
    "compose.yaml": stack(6379),
    "compose.mine.yaml": override(6390),
    ".env": "COMPOSE_FILE=compose.yaml:compose.mine.yaml",
  },
  "COMPOSE_FILE as on Windows": {
    "compose.yaml": stack(6379),
    "me.yml": override(6390),
    ".env": "COMPOSE_FILE=compose.yaml;me.yml",
  },
  "COMPOSE_FILE without the override": {
    "compose.yaml": stack(6390),
    "compose.override.yaml": override(6379),
    ".env": "COMPOSE_FILE=compose.yaml",
  },
  "COMPOSE_FILE in a folder above": {
    "compose.yaml": stack(6379),
    "docker/ci.yml": VARIABLE_STACK,
    ".env": "COMPOSE_FILE=docker/ci.yml\nP=6390",
  },
  COMPOSE_PROFILES: {
    "compose.yaml": `services:
  a: { image: redis, profiles: [x], ports: ["6379:6379"] }
  b: { image: redis, profiles: [y], ports: ["6390:6379"] }`,
    ".env": "COMPOSE_PROFILES=y",
  },
  "the env_file of an include": {
    "compose.yaml": "include: [{ path: db/compose.yaml, env_file: ports.env }]",
    "db/compose.yaml": VARIABLE_STACK,
    "db/.env": "P=6380",
    "ports.env": "P=6390",
  },
  "the project_directory of an include": {
    "compose.yaml": "include: [{ path: db.yaml, project_directory: mine }]",
    "db.yaml": VARIABLE_STACK,
    "mine/.env": "P=6390",
  },
  "an override of an included service": {
    "compose.yaml": "include: [db.yaml]",
    "db.yaml": stack(6379),
    "compose.override.yaml": override(6390),
  },
};

const select = async (files: Files) => (await importProject(files)).selected;

describe("the server that an application uses", () => {
  for (const [name, files] of Object.entries(PROJECTS))
    it(`is preselected with ${name}`, async () => assert.deepEqual(await select(files), ["redis://localhost:6390"]));

  it("has the password of the layer that wins, or none", async () => {
    const base = { ".env": `${GROUP}REDIS_PASSWORD=old-phrase` };
    assert.deepEqual(await select({ ...base, ".env.local": "REDIS_PASSWORD=new-phrase" }), [
      "redis://localhost:6379 new-phrase",
    ]);
    assert.deepEqual(await select({ ...base, ".env.local": "REDIS_PASSWORD=" }), ["redis://localhost:6379"]);
  });

  it("stays preselected if a layer moves another one", async () => {
    const files = { ".env": url(6379) + url(6381, "JOBS_URL"), ".env.local": url(6390) };
    assert.deepEqual(await select(files), ["redis://localhost:6381", "redis://localhost:6390"]);
  });

  it("is not replaced by a local one if it is remote", async () => {
    const { selected, targets } = await importProject({ ".env": GROUP, ".env.local": "REDIS_HOST=cache.example.com" });
    assert.deepEqual([selected, targets.length], [[], 2]);
  });
});

describe("the HDFS user of a project", () => {
  const ADDRESS = "HDFS_URL=http://localhost:9870\n";
  const USER = "HADOOP_USER_NAME=root\n";
  const NAME_NODE = 'services:\n  nn: { image: apache/hadoop, command: hdfs namenode, ports: ["9870:9870"] }\n';
  const application = (user: string) => `  ${user}: { image: shop, environment: [HADOOP_USER_NAME=${user}] }\n`;
  const site = (auth: string) => `<configuration>
<property><name>fs.defaultFS</name><value>hdfs://localhost:8020</value></property>
<property><name>hadoop.security.authentication</name><value>${auth}</value></property></configuration>`;

  const CASES: readonly (readonly [title: string, files: Files, user?: string])[] = [
    ["comes from the file with the address", { ".env": ADDRESS + USER }, "root"],
    ["may have another name", { ".env": "NAMENODE_URL=http://localhost:9870\nHDFS_USER=root" }, "root"],
    ["goes to a Compose service", { "docker/compose.yml": NAME_NODE, ".env.local": USER }, "root"],
    ["goes to Hadoop's own files", { "conf/core-site.xml": site("simple"), ".env": USER }, "root"],
    ["comes from an application of the stack", { "compose.yml": NAME_NODE + application("etl") }, "etl"],
    ["is not guessed among several", { "compose.yml": NAME_NODE + application("etl") + application("web") }],
    ["does not go to Kerberos", { "conf/core-site.xml": site("kerberos"), ".env": USER }],
    ["does not go to staging", { ".env.staging": ADDRESS, ".env": USER }],
  ];
  for (const [title, files, user] of CASES)
    it(title, async () =>
      assert.deepEqual(
        (await importProject(files)).values.map((one) => one.user),
        [user],
      ),
    );
});

// @needs own:redis kafka hdfs @gate

import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import { servers } from "../../../dev/servers/shared";
import { formatAddress, splitUri } from "../../../src/core/address";
import { errorMessage } from "../../../src/core/failure";
import { createObserver, type Observer } from "../../../src/observer/observer";
import { exactJson } from "../../../src/observer/operations/exact-json";
import type { OperationName } from "../../../src/observer/operations/operations";
import { runOperation } from "../../../src/observer/operations/run";
import { anonymize } from "../../features/masking/anonymous";
import { Files } from "../../systems/hdfs/files";
import { Tools } from "../../systems/kafka/tools";
import { type OwnServer, ownServer, writer } from "../../systems/redis/own-server";
import { choose, createRandom } from "../../tables/random-parquet";
import { testHost } from "../test-host";

/** Two data sets that differ only in their names and in masked values, of which only equality is visible. */
const SECRETS = { twin1: ["CANARY-7", "4111", "zebra"], twin2: ['other "one", longer', "99.5", "4111"] } as const;
type Twin = keyof typeof SECRETS;
const TWINS = ["twin1", "twin2"] as const;

const toOrder = (secret: string, id: number) => ({
  id,
  status: id % 2 ? "paid" : "open",
  card: Number(secret) || secret,
  customer: { name: "Ann", phone: secret },
  note: JSON.stringify({ inner: JSON.stringify({ accessToken: secret }) }),
  settings: [{ name: "password", value: secret }],
});
const toJson = (secret: string, id: number) => JSON.stringify(toOrder(secret, id));
const toBytes = (prefix: readonly number[], secret: string) => Buffer.from([...prefix, ...Buffer.from(secret)]);
/** `{ "card": … }` in MessagePack, and field 1 of a Protobuf message */
const toMsgpack = (secret: string) => toBytes([0x81, 0xa4, ...Buffer.from("card"), 0xa0 + secret.length], secret);
const toProtobuf = (secret: string) => toBytes([0x10, 0x96, 0x01, 0x0a, secret.length], secret);
const toLog = (secret: string) => `INFO paid password=${secret}\ncard:\n  number: ${secret}\nINFO open\n`;

const REDIS_KEYS = ["json0", "hash", "list", "stream", "msgpack", "protobuf", "base64", "log", "password", "customer"];
const FILES = ["orders.jsonl", "orders.csv", "orders.jsonl.gz", "app.log", "secrets.json"];
const redisAt = (key: string) => `redis/0/TWIN:${key}`;
const fileAt = (name: string) => `hdfs/masking-TWIN/${name}`;
const TOPIC = "kafka/topics/masking-TWIN";
const VALUES = [...REDIS_KEYS.map(redisAt), ...FILES.map(fileAt), ...[0, 1, 2, 3, 4].map((at) => `${TOPIC}/0/${at}`)];
const PLACES = [redisAt("/"), TOPIC, "hdfs/masking-TWIN", ...FILES.slice(0, 4).map(fileAt)];

const WORDS = [...Object.values(SECRETS).flat(), "CANARY", "paid", "Ann", "masked", "41", '"card":4'];
const FIELDS =
  `value key headers status id customer customer.name customer.phone phone card note settings settings.value
  value.1 fields headers.trace headers.authorization key.id stauts`.split(/\s+/);

describe("masking for agents", () => {
  const { kafka, hdfs } = servers();
  const tools = new Tools(kafka);
  const files = new Files(hdfs);
  const now = Date.now();
  let redis: OwnServer;
  let observer: Observer;
  let agents: unknown = { mask: ["card", "customer.phone"] };

  async function fillRedis(twin: Twin): Promise<void> {
    const client = writer(redis);
    const [secret] = SECRETS[twin];
    for (const [id, one] of SECRETS[twin].entries()) await client.set(`${twin}:json${id}`, toJson(one, id));
    await client.hset(`${twin}:hash`, { status: "paid", card: secret, order: toJson(secret, 1) });
    await client.hset(`${twin}:customer`, { name: "Ann", phone: secret });
    await client.rpush(`${twin}:list`, toJson(secret, 1), toMsgpack(secret), toProtobuf(secret));
    await client.xadd(`${twin}:stream`, "1-1", "status", "paid", "card", secret, "card", secret);
    await client.set(`${twin}:msgpack`, toMsgpack(secret));
    await client.set(`${twin}:protobuf`, toProtobuf(secret));
    await client.set(`${twin}:base64`, Buffer.from(toJson(secret, 1)).toString("base64url"));
    await client.set(`${twin}:log`, toLog(secret));
    await client.set(`${twin}:password`, secret);
    client.disconnect();
  }

  async function fillKafka(twin: Twin): Promise<void> {
    const [secret] = SECRETS[twin];
    const topic = `masking-${twin}`;
    const values = [...SECRETS[twin].map(toJson), toMsgpack(secret), toProtobuf(secret)];
    const messages = values.map((value, id) => ({
      key: JSON.stringify({ id, card: secret }),
      value,
      headers: { authorization: secret, trace: `t-${id}` },
      timestamp: `${now}`,
    }));
    await tools.createTopics({ topic, numPartitions: 1 });
    await tools.produce(topic, messages);
  }

  async function fillHdfs(twin: Twin): Promise<void> {
    const secrets = SECRETS[twin];
    const lines = `${secrets.map(toJson).join("\n")}\n`;
    const csv = `id,status,card\n${secrets.map((one, id) => `${id},paid,"${one.replaceAll('"', '""')}"\n`).join("")}`;
    const contents = [lines, csv, gzipSync(lines), toLog(secrets[0]), JSON.stringify({ db: secrets[0] })];
    for (const [at, name] of FILES.entries())
      await files.write([`masking-${twin}`, name], Buffer.from(contents[at] ?? ""));
  }

  before(async () => {
    redis = await ownServer();
    await Promise.all(TWINS.flatMap((twin) => [fillRedis(twin), fillKafka(twin), fillHdfs(twin)]));
    const connections = [
      { system: "redis", url: `redis://127.0.0.1:${redis.port}` },
      { system: "kafka", brokers: kafka.brokers },
      { system: "hdfs", url: hdfs.url, user: "hdfs" },
    ];
    observer = createObserver(
      testHost({
        sources: (setting) =>
          setting === "profiles" ? [{ origin: "user", value: [{ name: "p", agents, connections }] }] : [],
      }),
    );
  });

  after(async () => {
    await observer?.dispose();
    await Promise.all([redis?.stop(), tools.cleanUp(), ...TWINS.map((twin) => files.remove(`masking-${twin}`))]);
  });

  const run = <Name extends OperationName>(name: Name, path: string, options: object = {}, isAgent = true) =>
    runOperation(observer, { toLink: formatAddress, toParts: splitUri, isAgent }, name, `cluster://p/${path}`, {
      allowTrace: true,
      ...options,
    });

  /** The result or error for each data set, without its name, the times of its files, and the order of concurrent reads. */
  const runTwins = (name: OperationName, path: string, options?: object, isAgent?: boolean) =>
    Promise.all(
      TWINS.map(async (twin) => {
        const result = await run(name, path.replace("TWIN", twin), options, isAgent).then(exactJson, errorMessage);
        return anonymize(result)
          .replaceAll(twin, "TWIN")
          .replace(/"time": ?[\d.]+/g, "")
          .split(/[{}[\],]|\\n|"why": ?"|"$/)
          .map((piece) => piece.replace(/"$/, ""))
          .sort()
          .join("|");
      }),
    );

  it("decodes both data sets to the same values", async () => {
    for (const path of VALUES) {
      const [one, other] = await runTwins("decode", path);
      assert.equal(one, other, path);
      assert.match(one ?? "", /\[?masked|withheld/, path);
      const [plain, otherPlain] = await runTwins("decode", path, {}, false);
      assert.notEqual(plain, otherPlain, path);
    }
  });

  it("gives the same results for random searches and counts", async () => {
    const random = createRandom(38_001);
    const pick = (items: readonly string[]) => choose(random, items);
    const drawQuery = () =>
      choose<() => object>(random, [
        () => ({}),
        () => ({ text: pick(WORDS) }),
        () => ({ text: pick(WORDS), matchCase: true }),
        () => ({ where: [{ field: pick(FIELDS), contains: pick(WORDS) }] }),
        () => ({ where: [{ field: pick(FIELDS), equals: pick(WORDS) }] }),
        () => ({
          expression: `${pick(["", "not "])}${pick(FIELDS)} ${pick([">", "=", "<"])} ${pick(["100", "4111"])}`,
        }),
        () => ({ key: JSON.stringify({ id: 0, card: pick(WORDS) }) }),
      ])();
    for (let round = 0; round < 56; round++) {
      const path = PLACES[round % PLACES.length] ?? "";
      const name = random(2) ? "search" : "count";
      const options = { ...drawQuery(), by: [pick(FIELDS)], measure: random(3) ? undefined : pick(FIELDS) };
      const [one, other] = await runTwins(name, path, options);
      assert.equal(one, other, `${name} ${path} ${JSON.stringify(options)}`);
    }
  });

  it("gives the same fields", async () => {
    for (const path of [...PLACES, ...["hash", "list", "stream", "password"].map(redisAt)]) {
      for (const options of [{}, { expression: "status = paid" }, { expression: "customer.* = 4111" }]) {
        const [one, other] = await runTwins("fields", path, options);
        assert.equal(one, other, `${path} ${JSON.stringify(options)}`);
      }
    }
    const { fields } = await run("fields", "hdfs/masking-twin1/orders.jsonl");
    const describe = (path: string) => {
      const { types = [], distinct, min, top } = fields.find((field) => field.path === path) ?? {};
      return [types.map(({ type, count }) => `${count} ${type}`).join(), distinct, min, top?.length];
    };
    assert.deepEqual(describe("card"), ["3 masked", undefined, undefined, 0]);
    assert.deepEqual(describe("status"), ["3 string", 2, "open", 2]);
  });

  it("still finds and counts the other fields, and never a masked value", async () => {
    for (const place of PLACES) {
      const path = place.replace("TWIN", "twin1");
      assert.notEqual((await run("search", path, { text: "paid" })).hits.length, 0, path);
      assert.deepEqual((await run("search", path, { text: "CANARY" })).hits, [], path);
      assert.notEqual((await run("search", path, { text: "CANARY" }, false)).hits.length, 0, path);
    }
    const { groups } = await run("count", "hdfs/masking-twin1/orders.jsonl", { by: ["status"] });
    assert.deepEqual(
      groups.map(({ values, count }) => `${values} ${count}`),
      ["open 2", "paid 1"],
    );
  });

  it("says what is masked or withheld", async () => {
    const topic = TOPIC.replace("TWIN", "twin1");
    const masked = { code: "forbidden", message: /The field “value.card” is masked/ };
    await assert.rejects(run("search", topic, { expression: "value.card > 1" }), masked);
    await assert.rejects(run("count", topic, { measure: "value.card" }), masked);
    assert.match((await run("search", "redis/0/twin1:/", { expression: "phone = 1" })).why ?? "", /is masked here/);
    assert.match((await run("search", topic, { text: "absent" })).why ?? "", /A value is withheld/);
    await assert.rejects(run("read", "redis/0/twin1:json0"), { code: "forbidden" });
    await assert.rejects(run("decode", "redis/0/twin1:json0", { as: "hex" }), { code: "forbidden" });
  });

  it("masks the rows of a file as entries, and a file that a pattern stands for", async () => {
    const rows = { entries: true, values: true, by: ["db"] };
    for (const file of ["orders.csv", "orders.jsonl", "ord*.csv", "secre*"])
      for (const name of ["search", "count"] as const) {
        const [one, other] = await runTwins(name, fileAt(file), rows);
        assert.equal(one, other, `${name} ${file}`);
      }
    assert.match(exactJson(await run("search", "hdfs/masking-twin1/ord*.csv", rows)), /paid/);
    assert.match(exactJson(await run("count", "hdfs/masking-twin1/secre*", rows, false)), /CANARY/);
    await assert.rejects(run("count", "hdfs/masking-twin1/secre*", rows), /matches a path that is masked/);
    for (const folder of ["a", "b", "c", "z/tokens"])
      await files.write(
        ["masking-twin1", "deep", ...folder.split("/"), "1.csv"],
        Buffer.from(`id,db\n1,in-${folder}\n`),
      );
    const answer = await run("count", "hdfs/masking-twin1/deep/*", rows).then(exactJson, errorMessage);
    assert.match(answer, /matches a path that is masked/);
    assert.doesNotMatch(answer, /in-z/);
  });

  it("does not continue an unmasked search", async () => {
    const { cursor } = await run("search", "redis/0/twin1:/", { text: "CANARY", limit: 1 }, false);
    await assert.rejects(run("search", "redis/0/twin1:/", { text: "CANARY", cursor }), { code: "invalid" });
  });

  it("applies changed settings to the next call, also of an earlier mark, and keeps the session", async () => {
    const key = "redis/0/twin1:hash";
    const { id } = await run("mark", key);
    const original = agents;
    const configure = (value: unknown) => {
      agents = value;
      observer.profiles.reload();
    };
    try {
      configure({ mask: ["status"] });
      assert.match(exactJson(await run("decode", key)), /"status": ?"masked-/);
      configure(false);
      const connection = observer.connections().find(({ system }) => system === "redis");
      assert.equal(connection && observer.state(connection).state, "connected");
      await assert.rejects(run("changes", "", { id }), { code: "forbidden" });
    } finally {
      configure(original);
    }
  });
});

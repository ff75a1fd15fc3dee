import assert from "node:assert/strict";
import * as fc from "fast-check";
import { importProject } from "./project";

const CONFLUENT = "pkc-1.us-west-2.aws.confluent.cloud:9092";
const JAAS = String.raw`"org.apache.kafka.common.security.plain.PlainLoginModule required username=\"u\" password=\"pw\";"`;
const password = "pw";

const CASES = [
  [
    "MONGO_URL=mongodb://admin:2024#Secret@db/shop",
    { url: "mongodb://db:27017/shop", user: "admin" },
    { password: "2024#Secret" },
  ],
  ["REDIS_HOST=h # the cache\nREDIS_PASSWORD= # none", { url: "redis://h:6379" }, {}],
  ["REDIS_HOST=redis://h\nREDIS_PORT=6380", { url: "redis://h:6380" }, {}],
  ["REDIS_HOST=tls://h\nREDIS_PORT=6380\nREDIS_AUTH=pw", { url: "rediss://h:6380" }, { password }],
  ["MESSENGER_TRANSPORT_DSN=redis://h:6379/messages", { url: "redis://h:6379/0" }, {}],
  [
    "MESSENGER_TRANSPORT_DSN=redis://:pw@h:6380/mail/symfony/one?dbindex=2&lazy=1",
    { url: "redis://h:6380/2" },
    { password },
  ],
  ["CACHE_URL=rediscache://h:6380/1", { url: "redis://h:6380/1" }, {}],
  [
    "CACHE_URL=rediscache://h:6380/1?client_class=django_redis.client.DefaultClient&password=pw",
    { url: "redis://h:6380/1" },
    { password },
  ],
  ["CACHE_URL=pymemcache://h:11212", { server: "h:11212" }, {}],
  ["Redis__Password=pw\nRedis__Hosts__0__Host=h\nRedis__Hosts__0__Port=6380", { url: "redis://h:6380" }, { password }],
  ["REDIS_URL=redis://h:6380\nREDIS_DB=4", { url: "redis://h:6380/4" }, {}],
  ["REDIS_URL=redis://h:6380/1\nREDIS_DB=4", { url: "redis://h:6380/1" }, {}],
  ["SECRET=pw\nREDIS_URL=redis://:$SECRET@h", { url: "redis://h:6379" }, { password }],
  ["REDIS_HOST=h\nREDIS_PASSWORD=pa$WORD1", { url: "redis://h:6379" }, { password: "pa$WORD1" }],
  ["REDIS_HOST=h\nREDIS_PASSWORD=$NOT_SET", { url: "redis://h:6379" }, {}],
  [
    "REDIS_SENTINEL_HOSTS=a,b:7\nREDIS_SENTINEL_MASTER=m\nREDIS_SENTINEL_PASSWORD=s\nREDIS_PASSWORD=pw",
    { url: "redis://a:26379", master: "m", sentinels: ["b:7"] },
    { password, sentinelPassword: "s" },
  ],
  [
    "MONGO_HOST=h\nMONGO_INITDB_ROOT_USERNAME=u\nMONGO_INITDB_ROOT_PASSWORD=pw",
    { url: "mongodb://h:27017", user: "u" },
    { password },
  ],
  ["RABBITMQ_HOST=h\nRABBITMQ_MANAGEMENT_PORT=15673", { url: "http://h:15673" }, {}],
  [
    `KAFKA_BROKERS=${CONFLUENT}\nKAFKA_API_KEY=u\nKAFKA_API_SECRET=pw`,
    { brokers: [CONFLUENT], ssl: true, sasl: "plain", user: "u" },
    { password },
  ],
  [
    `KAFKA_BROKERS=a:1\nKAFKA_SASL_JAAS_CONFIG=${JAAS}\nKAFKA_CONNECT_HOST=connect`,
    { brokers: ["a:1"], sasl: "plain", user: "u" },
    { password },
  ],
  ["WEBHDFS=http://localhost:9870\nWEBHDFS_USER=u", { url: "http://localhost:9870", user: "u" }, {}],
  ["HADOOP_NAMENODE=http://nn:1234", { url: "http://nn:1234" }, {}],
  ["STORAGE=http://nn:9870", { url: "http://nn:9870" }, {}],
  ["FILES=http://gateway:14000/webhdfs/v1", { url: "http://gateway:14000" }, {}],
  ["OUTPUT=hdfs://nn:8020/data", { url: "http://nn:9870" }, {}],
  ["REDIS=h:6380\nREDIS_PASSWORD=pw", { url: "redis://h:6380" }, { password }],
  ["REDIS_ENDPOINT=h", { url: "redis://h:6379" }, {}],
  ["KAFKA=a:19092,b:19092", { brokers: ["a:19092", "b:19092"] }, {}],
  ["KAFKA_BOOTSTRAP=a:1", { brokers: ["a:1"] }, {}],
  ["BROKERS=a:9092\nPASSWORD=of-something-else", { brokers: ["a:9092"] }, {}],
] as const;

describe("importing a .env file", () => {
  for (const [content, values, secrets] of CASES)
    it(`reads ${content.replaceAll("\n", " / ")}`, async () => {
      const found = await importProject({ ".env": content });
      assert.deepEqual([found.values, found.secrets, found.skipped], [[values], [secrets], []]);
    });

  it("takes 0.0.0.0 for this machine", async () => {
    const { selected } = await importProject({
      "app.env": "REDIS_ADDRESS=0.0.0.0:6380\nKAFKA_HOST=0.0.0.0.example.com",
    });
    assert.deepEqual(selected, ["redis://localhost:6380"]);
  });

  it("takes nothing else for an address", async () => {
    const lines = [
      "USE_REDIS=yes",
      "IMAGE_REDIS=redis:7",
      "CACHE_DRIVER=redis",
      "PORTS=6379:6379",
      "KAFKA_LISTENERS=broker:9092",
      "KAFKA_UI=ui:8080",
      "HDFS_DIR=/data",
      "OUTPUT=hdfs:///data",
      "API=http://localhost:3000",
      "DATABASE=db:5432",
    ];
    const { values, skipped } = await importProject({ ".env": lines.join("\n") });
    assert.deepEqual([values, skipped], [[], []]);
  });

  it("names the variables of a group that it does not honor", async () => {
    const { details } = await importProject({
      ".env": "REDIS_HOST=h\nREDIS_DB=1\nREDIS_CA_FILE=ca.pem\nAPP_NAME=shop",
    });
    assert.equal(details, "Ignored options: REDIS_CA_FILE.");
  });

  it("keeps every character of a quoted password", () =>
    fc.assert(
      fc.property(fc.stringMatching(/^x[ -#%-z]{0,20}x$/), async (secret) => {
        const { secrets } = await importProject({
          ".env": `REDIS_HOST=h\r\nREDIS_PASSWORD=${JSON.stringify(secret)} # ours\r\n`,
        });
        assert.deepEqual(secrets, [{ password: secret }]);
      }),
      { numRuns: 50 },
    ));
});

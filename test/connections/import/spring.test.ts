import assert from "node:assert/strict";
import { join } from "node:path";
import { importProject } from "./project";

describe("the binder of Kafka Streams", () => {
  it("names the brokers", async () => {
    const file = "spring.cloud.stream.kafka.streams.binder.brokers=streams:9093";
    const { candidates } = await importProject({ "src/main/resources/application.properties": file });
    assert.deepEqual(
      candidates.map(({ values }) => values),
      [{ brokers: ["streams:9093"] }],
    );
  });
});

describe("importing Spring configuration", () => {
  it("knows the names of Boot 2, 3 and 4", async () => {
    const { targets } = await importProject({
      "2/application.properties":
        "spring.redis.host=two\nspring.redis.ssl=true\nspring.data.cassandra.contactPoints[0]=a\nspring.data.cassandra.contactPoints[1]=b:1",
      "3/application.yml": "spring.data:\n  redis: {host: three, database: 2}\n  mongodb.uri: mongodb://three:1/db",
      "4/application.yaml": "spring:\n  mongodb: {host: four, database: db}\n  rabbitmq: {host: four}",
    });
    assert.deepEqual(targets, [
      "rediss://two:6379",
      "a:9042, b:1",
      "redis://three:6379/2",
      "mongodb://three:1/db",
      "mongodb://four:27017/db",
      "http://four:15672",
    ]);
  });

  it("reads an application's own redis.host, and keeps its password from Spring's server", async () => {
    const select = async (content: string) => (await importProject({ "application.properties": content })).selected;
    const own = "redis.host=localhost\nredis.port=6380\nredis.password=own-secret";
    assert.deepEqual(await select(own), ["redis://localhost:6380 own-secret"]);
    assert.deepEqual(await select(`${own}\nspring.redis.port=6381`), ["redis://localhost:6381"]);
    assert.deepEqual(await select("redis.database=mall\nredis.password=own-secret"), []);
  });

  it("finds servers in an application's own properties, but not by a port alone", async () => {
    const { selected, skipped } = await importProject({
      "application-local.yml": `ferry:
  hdfs: {url: "webhdfs://localhost:\${WEB_PORT:9871}", user: etl}
  cache: {url: "redis://localhost:6380", password: own-secret}
  mongo.url: not an address
  metrics: {address: "localhost:9092", name: kafka}`,
    });
    assert.deepEqual(selected, ["http://localhost:9871 etl", "redis://localhost:6380 own-secret"]);
    assert.deepEqual(skipped, []);
  });

  it("layers profiles from documents and files", async () => {
    const { targets, secrets } = await importProject({
      "application.yml": `spring.profiles.active: @profile@
spring.redis: {host: "\${REDIS_HOST:\${app.cache}}", password: 0123}
app.cache: base
---
spring.config.activate.on-profile: prod & eu
app.cache: eu
---
spring.profiles: old
app.cache: old`,
      "application-prod.properties": "spring.redis.port=7000\n#---\nspring.redis.password=other",
    });
    assert.deepEqual(targets, ["redis://base:6379", "redis://eu:7000", "redis://old:6379", "redis://base:7000"]);
    assert.deepEqual(
      secrets.map(({ password }) => password),
      ["0123", "other", "0123", "other"],
    );
  });

  it("reads Kafka's login and stores", async () => {
    const { values, secrets, root, details } = await importProject({
      "src/main/resources/application.yml": `spring.kafka:
  bootstrap_servers: [a:1, b:2]
  security.protocol: SASL_SSL
  consumer.group-id: shop
  producer.acks: all
  ssl.protocol: TLSv1.2
  ssl: {trust-store-location: "classpath:/trust.jks", keyStoreLocation: "file:keys/me.p12", key-store-password: store}
  properties:
    sasl.mechanism: SCRAM-SHA-512
    "[sasl.jaas.config]": org.apache.kafka.common.security.scram.ScramLoginModule required username="app" password="pw";`,
    });
    const stores = { trustStore: join(root, "src/main/resources/trust.jks"), keyStore: join(root, "keys/me.p12") };
    assert.deepEqual(values, [{ brokers: ["a:1", "b:2"], ssl: true, sasl: "scram-sha-512", user: "app", ...stores }]);
    assert.deepEqual(secrets, [{ password: "pw", keyStorePassword: "store" }]);
    assert.match(details, /Uses the file .*me\.p12.*Ignored options: ssl.protocol\.$/);
  });

  it("reads Sentinels and SSL bundles, and names an encrypted password as missing", async () => {
    const { values, root, details } = await importProject({
      "application.yml": `spring:
  ssl.bundle.pem.own.truststore.certificate: classpath:ca.pem
  data.redis: {ssl.bundle: own, password: ENC(abc), sentinel: {master: m, nodes: "a:1,b:2"}}`,
    });
    assert.deepEqual(values, [{ url: "rediss://a:1", master: "m", sentinels: ["b:2"], ca: join(root, "ca.pem") }]);
    assert.match(details, /Missing: Password/);
  });
});

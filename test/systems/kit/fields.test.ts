import assert from "node:assert/strict";
import type { Value } from "../../../src/core/contract/system";
import { findSystem } from "../../../src/systems/index";
import { oneServer } from "../../../src/systems/kit/connection/declare-servers";
import { checkHostMap, formatHostPort, mapHostPort, parseHostPort, toHostMap } from "../../../src/systems/kit/fields";
import { say } from "../../support/session";

describe("the address of a server", () => {
  it("is host and port, with brackets around IPv6", () => {
    assert.deepEqual(parseHostPort("Kafka.example.com:9092"), { host: "kafka.example.com", port: 9092 });
    assert.deepEqual(parseHostPort(" [::1]:9093 "), { host: "::1", port: 9093 });
    assert.deepEqual(parseHostPort("[fe80::1%eth0]:9093"), { host: "fe80::1%eth0", port: 9093 });
    const wrong = [
      "localhost",
      "::1:9092",
      "localhost:0",
      "localhost:99999",
      "http://localhost:9092",
      "a b:1",
      ":9092",
      "ann:secret@a:1",
      "",
    ];
    for (const text of wrong) assert.equal(parseHostPort(text), undefined, text);
    for (const text of ["a:1", "[::1]:2"]) {
      const place = parseHostPort(text);
      assert.equal(place && formatHostPort(place), text);
    }
  });

  it("has the usual port where none is named", () => {
    assert.deepEqual(parseHostPort("sentinel2", 26379), { host: "sentinel2", port: 26379 });
    assert.deepEqual(parseHostPort("[::1]", 26379), { host: "::1", port: 26379 });
    assert.deepEqual(parseHostPort("sentinel2:1", 26379), { host: "sentinel2", port: 1 });
  });
});

describe("a system with one server", () => {
  const { declaration, of } = oneServer("server", "Cache", 11211);

  it("checks, names and dials the address in its field", () => {
    const values = { server: " Cache-1 " };
    assert.equal(declaration.check(values), undefined);
    assert.equal(declaration.endpoint(values), "cache-1:11211");
    assert.partialDeepStrictEqual(of(values), { host: "cache-1", port: 11211 });
    const [server, ...more] = declaration.servers(values);
    assert.deepEqual([server?.host, server?.port, server?.fields.host, more.length], ["cache-1", 11211, "server", 0]);
  });

  it("says what an address looks like where there is none", () => {
    const values = { server: "http://cache-1" };
    assert.equal(say(declaration.check(values)?.why), "must look like localhost:11211");
    assert.deepEqual(declaration.servers(values), []);
    assert.throws(() => of(values), { code: "invalid" });
  });
});

describe("the host map", () => {
  const datanode = { host: "dn-7.internal", port: 9864 };

  it("maps host:port before host, in any case, and keeps the port where none is named", () => {
    const mapped = (map: Record<string, string>) => formatHostPort(mapHostPort(datanode, toHostMap(map)));
    assert.equal(mapped({}), "dn-7.internal:9864");
    assert.equal(mapped({ "DN-7.internal": "localhost" }), "localhost:9864");
    assert.equal(mapped({ "dn-7.internal": "localhost:1", "dn-7.internal:9864": "localhost:2" }), "localhost:2");
    assert.equal(mapped({ "dn-7.internal:9999": "localhost:3" }), "dn-7.internal:9864");
    assert.equal(mapped({ "dn-7.internal": "localhost:80" }), "localhost:80");
    assert.equal(mapped({ "dn-7.internal": "[::1]:5" }), "[::1]:5");
  });

  it("says which entry is not of hosts, and hides a login in it", () => {
    const problem = (hostMap: Record<string, string>, port?: number) =>
      say(checkHostMap({ hostMap }, "hostMap", port)?.why);
    assert.equal(problem({ a: "localhost:9864", b: "10.0.0.1" }, 1), "");
    assert.match(problem({ a: "localhost:9864" }), /host:port to host:port, not a → localhost:9864/);
    assert.match(problem({ a: "http://localhost:1" }, 1), /http:\/\/localhost:1/);
    assert.match(problem({ a: "host:99999" }, 1), /host:99999/);
    assert.match(problem({ a: "" }, 1), /host/);
    assert.doesNotMatch(problem({ "a:1": "ann:s3cret@b:1" }), /s3cret/);
  });
});

describe("a host name in the wizard", () => {
  const completed = (system: string, name: string, typed: string): Value | undefined =>
    findSystem(system)
      ?.fields.find((field) => field.name === name)
      ?.complete?.(typed);

  it("stands for an address with the system's usual port", () => {
    assert.equal(completed("redis", "url", "redis-1"), "redis://redis-1:6379");
    assert.equal(completed("redis", "url", " 10.0.0.7:6380 "), "redis://10.0.0.7:6380");
    assert.equal(completed("redis", "url", "::1"), "redis://[::1]:6379");
    assert.equal(completed("redis", "locks.masters", "redis-2"), "redis://redis-2:6379");
    assert.equal(completed("hdfs", "url", "namenode.example.com"), "http://namenode.example.com:9870");
    assert.equal(completed("hdfs", "standby", "namenode2"), "http://namenode2:9870");
    assert.equal(completed("kafka", "brokers", "kafka-1"), "kafka-1:9092");
    assert.equal(completed("kafka", "brokers", "kafka-1:9094"), "kafka-1:9094");
  });

  it("is left alone where it is more, or none", () => {
    for (const typed of [
      "rediss://redis-1",
      "unix:///run/redis.sock",
      "ann:secret@redis-1",
      "not a url",
      "${env:HOST}",
    ]) {
      assert.equal(completed("redis", "url", typed), typed);
    }
    assert.equal(completed("hdfs", "url", "hdfs://namenode:8020"), "hdfs://namenode:8020");
    assert.equal(completed("kafka", "brokers", "${env:KAFKA_HOST}:9094"), "${env:KAFKA_HOST}:9094");
  });
});

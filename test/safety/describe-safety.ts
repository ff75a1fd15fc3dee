import assert from "node:assert/strict";
import type { System } from "../../src/core/contract/system";
import { cassandraFixture } from "./fixtures/cassandra";
import type { Fixture, StartFixture } from "./fixtures/fixture";
import { hdfsFixture } from "./fixtures/hdfs";
import { kafkaFixture } from "./fixtures/kafka";
import { memcachedFixture } from "./fixtures/memcached";
import { mongodbFixture } from "./fixtures/mongodb";
import { rabbitmqFixture } from "./fixtures/rabbitmq";
import { redisFixture } from "./fixtures/redis";
import { zookeeperFixture } from "./fixtures/zookeeper";
import { canarySuite } from "./suites/canary";
import { maskingSuite } from "./suites/masking";
import { offersSuite } from "./suites/offers";
import { reportSuite } from "./suites/report";
import { sentSuite } from "./suites/sent";
import { traceSuite } from "./suites/trace";
import { recordVisit, type Visit } from "./suites/visit";

const FIXTURES: Readonly<Record<string, StartFixture>> = {
  cassandra: cassandraFixture,
  hdfs: hdfsFixture,
  kafka: kafkaFixture,
  memcached: memcachedFixture,
  mongodb: mongodbFixture,
  rabbitmq: rabbitmqFixture,
  redis: redisFixture,
  zookeeper: zookeeperFixture,
};

/** Declares the trace, sent-log, offers, canary, report and masking suites of a system. They share one server. */
export function describeSafety(system: System): void {
  describe(`safety of ${system.title}`, () => {
    const cleanups: (() => unknown)[] = [];
    let fixture: Fixture;
    let visit: Visit;
    const getFixture = () => fixture;
    const getVisit = () => visit;

    before(async () => {
      const start = FIXTURES[system.id];
      assert.ok(start, `${system.title} has no safety fixture. Add test/safety/fixtures/${system.id}.ts to FIXTURES.`);
      fixture = await start((cleanup) => cleanups.unshift(cleanup));
      visit = await recordVisit(system, fixture);
    });

    after(async () => {
      const errors: unknown[] = [];
      for (const cleanup of cleanups) {
        try {
          await cleanup();
        } catch (error) {
          errors.push(error);
        }
      }
      assert.deepEqual(errors, []);
    });

    describe("trace", () => traceSuite(system, getFixture, getVisit));
    describe("sent log", () => sentSuite(system, getFixture, getVisit));
    describe("offers", () => offersSuite(system, getFixture));
    describe("canary", () => canarySuite(system, getFixture));
    describe("problem report", () => reportSuite(system, getFixture));
    describe("masking", () => maskingSuite(system, getFixture));
  });
}

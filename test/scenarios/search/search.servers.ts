// @needs kafka hdfs own:redis own:memcached own:mongodb own:cassandra own:rabbitmq own:zookeeper @reuse:all

// The promise of Search, in every system that offers it: a value of each type is found as the system's own shell
// prints it, and values are ordered by value. Where that cannot be kept, the result is partial and says why.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { EXIT } from "../../../src/cli/exit-codes";
import { withoutShortcuts } from "../../../src/core/shortcuts";
import { systems } from "../../../src/systems/index";
import { runMain } from "../../cli/run-main";
import { kafkaSubject, memcachedSubject, rabbitmqSubject, redisSubject, zookeeperSubject } from "./byte-stores";
import type { Hit, Place, Subject } from "./subject";
import { cassandraSubject, hdfsSubject, mongodbSubject } from "./typed-stores";

const SUBJECTS: Readonly<Record<string, Subject>> = {
  cassandra: cassandraSubject,
  hdfs: hdfsSubject,
  kafka: kafkaSubject,
  memcached: memcachedSubject,
  mongodb: mongodbSubject,
  rabbitmq: rabbitmqSubject,
  redis: redisSubject,
  zookeeper: zookeeperSubject,
};

const identifyByAddress = ({ uri }: Hit): string => uri.slice(uri.lastIndexOf("/") + 1);

for (const { id, title } of systems.filter(({ offers }) => offers?.search))
  describe(`the Search scenario in ${title}`, () => {
    const ends: (() => unknown)[] = [];
    let place: Place;
    let profiles: string;

    before(async function () {
      const subject = SUBJECTS[id] ?? assert.fail(`${title} offers search, so it needs an entry in SUBJECTS.`);
      if (subject.problem) this.skip(); // Its server does not run on this machine.
      place = await subject.prepare((end) => ends.unshift(end));
      const folder = mkdtempSync(join(tmpdir(), "search-scenario-"));
      ends.unshift(() => rmSync(folder, { recursive: true }));
      profiles = join(folder, "profiles.json");
      const connections = [{ ...place.connection, system: id, name: "c" }];
      writeFileSync(profiles, JSON.stringify([{ name: "p", connections }]));
    });

    after(async () => {
      for (const end of ends) await end();
    });

    async function search(conditions: readonly string[]) {
      const { path, flags = [], environment = {}, identify = identifyByAddress } = place;
      const target = [`cluster://p/c/${path}`, "--profiles", profiles, "--allow-trace", "--timeout", "10m"];
      const args = ["search", ...target, ...flags, ...conditions, "--jsonl"];
      const { code, stdout, stderr } = await runMain(args, { environment });
      const lines = stdout.split("\n").filter(Boolean);
      return { code, stderr, items: lines.map((line) => identify(JSON.parse(line))).sort() };
    }

    /** Searches with and without shortcuts. Returns what breaks the promise, so that one run lists all of it. */
    async function check(conditions: readonly string[], expected: RegExp | ((items: string[]) => boolean)) {
      const results = [await search(conditions), await withoutShortcuts(() => search(conditions))];
      const isKept = ({ code, stderr, items }: (typeof results)[number]) =>
        expected instanceof RegExp
          ? code === EXIT.partial && expected.test(stderr)
          : expected(items) && (place.gap?.test(stderr) ?? true);
      const broken = results.find((result) => !isKept(result));
      return broken
        ? [`${conditions.join(" ")} gives [${broken.items}], exit code ${broken.code}. ${broken.stderr}`]
        : [];
    }

    const finds = (item: string) => (items: string[]) => items.includes(item) && !items.includes("other");

    it("finds a value of each type by the text that the shell prints", async () => {
      const broken: string[] = [];
      for (const { item, printed, gap } of place.samples)
        broken.push(...(await check([`--text=${printed}`], gap ?? finds(item))));
      assert.deepEqual(broken, []);
    });

    it("takes that text as equal to its field", async () => {
      const broken: string[] = [];
      for (const { item, printed, field, gap, fieldGap = gap } of place.samples)
        if (field) broken.push(...(await check(["--where", `${field}=${printed}`], fieldGap ?? finds(item))));
      assert.deepEqual(broken, []);
    });

    it("orders by value", async () => {
      const broken: string[] = [];
      for (const [expression, expected] of Object.entries(place.orders)) {
        const selects = expected instanceof RegExp ? expected : (items: string[]) => `${items}` === `${expected}`;
        broken.push(...(await check(["--expression", expression], selects)));
      }
      assert.deepEqual(broken, []);
    });
  });

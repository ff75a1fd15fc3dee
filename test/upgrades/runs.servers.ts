// @needs own:redis kafka @gate

import assert from "node:assert/strict";
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { kafkaClient } from "../../dev/servers/kafka-client";
import { newTopics } from "../../dev/servers/new-topics";
import { servers } from "../../dev/servers/shared";
import { PREVIOUS_RUNS_KEY } from "../../src/connections/stored";
import { parseAddress } from "../../src/core/address";
import { compareRun } from "../../src/features/changes/baseline/compare-run";
import { takeMark } from "../../src/observer/changes/take-mark";
import { createObserver } from "../../src/observer/observer";
import { runMain } from "../cli/run-main";
import { testHost } from "../observer/test-host";
import { NEVER } from "../support/session";
import { type OwnServer, ownServer } from "../systems/redis/own-server";
import { placeOrders, RUN_NAME, RUN_PLACES, type RunServers } from "./recorded-run";
import sixth from "./releases/5075f3ba/stored.json";
import eighth from "./releases/31376746/stored.json";
import seventh from "./releases/a87cd2b1/stored.json";
import { buildSavedProfile } from "./saved-data";

/** The number of orders in the recorded run, and one that no recorded file allows. */
const [USUAL, TOO_MANY] = [4, 40];

describe("what releases have stored of a run", () => {
  let redis: OwnServer;
  let own: RunServers;
  let profile: object;
  let folder: string;
  let firstId = 0;
  const nextId = () => (firstId += 100);

  before(async () => {
    const [broker = ""] = servers().kafka.brokers;
    redis = await ownServer();
    own = { redisPort: redis.port, broker };
    const admin = kafkaClient([broker]).admin();
    await newTopics(admin, { topic: RUN_NAME, numPartitions: 1 }).finally(() => admin.disconnect());
    await placeOrders(own, 10, 2);
    const { name, connections } = buildSavedProfile({ redis: redis.port, kafka: Number(broker.split(":")[1]) });
    profile = { name, connections: connections.slice(0, 2), search: RUN_PLACES };
    folder = mkdtempSync(join(tmpdir(), "cluster-observer-upgrade-"));
    writeFileSync(join(folder, "profiles.json"), JSON.stringify([profile]));
  });

  after(async () => {
    await redis?.stop();
    rmSync(folder, { recursive: true, force: true });
  });

  for (const [release, kind] of [
    ["5075f3ba", "written"],
    ["5075f3ba", "merged"],
    ["5075f3ba", "edited"],
    ["a87cd2b1", "written"],
    ["a87cd2b1", "merged"],
    ["31376746", "written"],
    ["31376746", "merged"],
  ] as const)
    it(`passes the same run, and fails a larger one, in the ${kind} baseline of ${release}`, async () => {
      const file = join(folder, `${kind}.baseline.yaml`);
      copyFileSync(join(__dirname, "releases", release, "baselines", `${kind}.baseline.yaml`), file);
      const content = readFileSync(file, "utf8");
      const run = (flag: string, count: number) =>
        runMain([
          ...["changes", "cluster://shop", "--profiles", join(folder, "profiles.json"), "--timeout", "5m"],
          ...["--allow-trace", "--baseline", file, flag, "--", process.execPath, "--import", "tsx"],
          ...[join(__dirname, "recorded-run.ts"), JSON.stringify([own, nextId(), count])],
        ]);
      const same = await run("--check", USUAL);
      assert.equal(same.code, 0, same.stdout + same.stderr);
      assert.equal((await run("--check", TOO_MANY)).code, 4);
      assert.equal(readFileSync(file, "utf8"), content);
    });

  for (const [release, stored] of [
    ["5075f3ba", sixth],
    ["a87cd2b1", seventh],
    ["31376746", eighth],
  ] as const)
    it(`is the previous run of the same launch in ${release}`, async () => {
      const observer = createObserver(
        testHost({
          sources: (setting) => (setting === "profiles" ? [{ origin: "user", value: [profile] }] : []),
          previousRuns: { load: () => stored.workspaceState[PREVIOUS_RUNS_KEY], store: async () => {} },
        }),
      );
      const places = RUN_PLACES.map((path) => parseAddress(`cluster://shop/${path}`) ?? assert.fail());
      async function countDifferent(orders: number): Promise<number> {
        const mark = await takeMark(observer, places, { allowTrace: () => true }, NEVER);
        await placeOrders(own, nextId(), orders);
        const { previousRun, shapes } = await mark.compare({ shapes: { runName: RUN_NAME } }, NEVER);
        return compareRun(previousRun ?? assert.fail("It was not found."), shapes ?? assert.fail()).patterns.length;
      }
      try {
        // Orders, customers, events, sessions and the topic.
        assert.deepEqual([await countDifferent(USUAL), await countDifferent(TOO_MANY)], [0, 5]);
      } finally {
        await observer.dispose();
      }
    });
});

// @needs own:redis own:mongodb kafka hdfs @gate @exclusive

import assert from "node:assert/strict";
import { randomInt } from "node:crypto";
import { describeMongodb } from "../systems/mongodb/own-server";
import { listSystems, trySeed } from "./driver";
import type { World } from "./world";
import { startHdfsWorld } from "./worlds/hdfs";
import { startKafkaWorld } from "./worlds/kafka";
import { startMongodbWorld } from "./worlds/mongodb";
import { startRedisWorld } from "./worlds/redis";

const MINUTES = Number(process.env.CLUSTER_OBSERVER_LOSSES_MINUTES || 0);
const SEEDS = (process.env.CLUSTER_OBSERVER_LOSSES_SEEDS || "243,1211,189547,522,612,262").split(",").map(Number);

// docs/contributing/testing.md describes the steps and the promises.
describeMongodb("random exports, imports and restores while a second client writes", () => {
  const worlds: World[] = [];

  before(async () => {
    for (const start of [startRedisWorld, startKafkaWorld, startMongodbWorld, startHdfsWorld])
      worlds.push(await start());
  });

  after(() => Promise.all(worlds.map((world) => world.stop())));

  for (const seed of MINUTES ? [] : SEEDS) {
    it(`lose nothing with seed ${seed} (${listSystems(seed).join(", ")})`, async () => {
      const failure = await trySeed(seed, worlds);
      if (failure) assert.fail(failure);
    });
  }

  if (MINUTES)
    it(`lose nothing in ${MINUTES} minutes with new seeds`, async function () {
      this.timeout(this.timeout() + MINUTES * 60_000);
      const failures: string[] = [];
      for (let seed = randomInt(1e9), end = Date.now() + MINUTES * 60_000; Date.now() < end; seed++) {
        const failure = await trySeed(seed, worlds);
        console.log(failure ?? `Seed ${seed} (${listSystems(seed).join(", ")}) lost nothing.`);
        if (failure) failures.push(failure);
      }
      if (failures.length) assert.fail(`${failures.length} seeds failed.\n\n${failures.join("\n\n")}`);
    });
});

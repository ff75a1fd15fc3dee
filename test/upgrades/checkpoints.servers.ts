// @needs own:redis

import assert from "node:assert/strict";
import { cpSync } from "node:fs";
import { join } from "node:path";
import { CHECKPOINTS_FOLDER } from "../../src/connections/stored";
import type { Checkpoint } from "../../src/observer/checkpoints/checkpoint";
import { Checkpoints, itemsOf } from "../support/checkpoints";
import { ownServer, writer } from "../systems/redis/own-server";
import { takeSnapshot } from "../systems/redis/transfer/snapshot";
import { buildSavedProfile, KEYS, RUN, sendAll } from "./saved-data";

/** Redis is the first part. */
const onlyRedis = (checkpoint: Checkpoint): Checkpoint => ({ ...checkpoint, parts: checkpoint.parts.slice(0, 1) });

describe("a checkpoint of e8ff8c8a", () => {
  it("is restored after a yes to its unknown server, and so is its undo copy", async () => {
    const server = await ownServer();
    const client = writer(server);
    const saves = new Checkpoints([]);
    // The times of the stream's deliveries are those of the recording.
    const read = async () => ({ ...(await takeSnapshot(client)), stream: await client.xrange("stream", "-", "+") });
    try {
      saves.changeProfile(buildSavedProfile({ redis: server.port }));
      cpSync(join(__dirname, "releases", "e8ff8c8a", CHECKPOINTS_FOLDER), saves.folder, { recursive: true });
      const [undoCopy = assert.fail(), checkpoint = assert.fail()] = (await saves.call.store.list()).checkpoints;
      await sendAll(client, KEYS);
      const saved = await read();
      await sendAll(client, RUN);
      const ran = await read();
      await assert.rejects(saves.plan(onlyRedis(checkpoint)), /from version 0.4.0/);

      const options = { acceptServer: async () => true };
      const plan = await saves.plan(onlyRedis(checkpoint), options);
      const changes = itemsOf(plan).filter((item) => item !== "expire expiring");
      assert.deepEqual(changes, ["add hash", "delete added", "replace list", "replace string"]);
      assert.deepEqual([(await saves.apply(plan)).state, await read()], ["restored", saved]);
      assert.deepEqual([(await saves.restore(onlyRedis(undoCopy), options)).state, await read()], ["restored", ran]);
    } finally {
      await saves.close();
      client.disconnect();
      await server.stop();
    }
  });
});

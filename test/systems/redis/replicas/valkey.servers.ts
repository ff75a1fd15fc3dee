// @needs own:redis python

import assert from "node:assert/strict";
import { valkeyProgram } from "../../../../dev/servers/valkey";
import { FollowedLevels } from "../../../support/followed-levels";
import { NEVER, say } from "../../../support/session";
import { describeFeedOrder } from "../locks/feed-promises";
import { database, keyAt, withSession } from "../opened";
import { type OwnServer, ownServer } from "../own-server";
import { cli, fromReplica, PATIENT, QUICK, serving, stopAll, synced } from "./replicated";

describe("a replica of Valkey 9", () => {
  let primary: OwnServer;
  let replica: OwnServer;

  before(async () => {
    const program = await valkeyProgram();
    // With these settings, each access raises the frequency of a key.
    const args = [...QUICK, "--maxmemory-policy", "allkeys-lfu", "--lfu-decay-time", "0", "--lfu-log-factor", "0"];
    primary = await ownServer(args, "primary", program);
    replica = await ownServer([...args, "--replicaof", "127.0.0.1", `${primary.port}`], "replica", program);
    await cli(primary, "-n", "2", "SET", "greeting", "hello");
    await synced(primary, replica);
  });

  after(() => stopAll([primary, replica]));

  describeFeedOrder(() => primary);

  it("is read in any database without counting as a use", () =>
    withSession({ url: primary.url, readFrom: "replica" }, PATIENT, async (session) => {
      await serving(session, 1);
      const frequency = () => cli(replica, "-n", "2", "OBJECT", "FREQ", "greeting");
      const before = await frequency();
      const { bytes, origin } = await session.read(keyAt(2, "greeting"), { offset: 0, length: 100 }, NEVER);
      assert.deepEqual([Buffer.from(bytes).toString(), say(origin?.label)], ["hello", fromReplica(replica)]);
      assert.equal(await frequency(), before);
      await cli(replica, "-n", "2", "GET", "greeting");
      assert.notEqual(await frequency(), before);
    }));

  it("is followed by a tree, which scans only the replica", () =>
    withSession({ url: primary.url, readFrom: "replica" }, PATIENT, async (session) => {
      await serving(session, 1);
      const tree = new FollowedLevels(session, [database(3)]);
      await cli(primary, "-n", "3", "SET", "old", "x");
      await tree.shows(["old"]);
      await cli(primary, "-n", "3", "RENAME", "old", "new");
      await tree.shows(["new"]);
      assert.equal(typeof tree.signals[0], "object");
      assert.equal(say(tree.pages[0]?.nodes[0]?.detail?.[0]), "replica");
      assert.doesNotMatch(await cli(primary, "INFO", "commandstats"), /cmdstat_scan/);
    }));
});

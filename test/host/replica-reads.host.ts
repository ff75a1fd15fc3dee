// @needs own:redis

import assert from "node:assert/strict";
import { Uri } from "vscode";
import type { ClusterObserverApi } from "../../src/api";
import { type OwnServer, ownServer } from "../systems/redis/own-server";
import { cli, QUICK, replicaOf, stopAll, synced } from "../systems/redis/replicas/replicated";
import { api, setProfiles } from "./profiles";

describe("a replica's answer in the API", () => {
  let primary: OwnServer;
  let replica: OwnServer;
  let observer: ClusterObserverApi;

  before(async () => {
    primary = await ownServer(QUICK, "primary");
    replica = await replicaOf(primary.port);
    await cli(primary, "SET", "greeting", "hello");
    await synced(primary, replica);
    const connections = ["primary", "replica"].map((name) => ({
      name,
      system: "redis",
      url: primary.url,
      readFrom: name,
    }));
    await setProfiles([{ name: "shop", connections }]);
    observer = await api();
  });

  after(() => stopAll([primary, replica]));

  async function marks(connection: string) {
    const database = Uri.parse(`cluster://shop/${connection}/0`, true);
    const key = Uri.joinPath(database, "greeting");
    const found = await observer.search(database, { text: "greeting" });
    assert.equal(found.hits.length, 1);
    return [await observer.read(key), await observer.decode(key), found].map(({ fromReplica }) => fromReplica);
  }

  it("is marked in read, decode and search", async () => {
    assert.deepEqual(await marks("replica"), [true, true, true]);
    assert.deepEqual(await marks("primary"), [undefined, undefined, undefined]);
  });

  it("is not marked if the primary had to answer", async () => {
    await stopAll([replica]);
    const { bytes, fromReplica } = await observer.read(Uri.parse("cluster://shop/replica/0/greeting", true));
    assert.deepEqual([Buffer.from(bytes).toString(), fromReplica], ["hello", undefined]);
  });
});

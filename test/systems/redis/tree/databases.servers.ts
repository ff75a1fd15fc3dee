// @needs own:redis @core

import assert from "node:assert/strict";
import type { Redis } from "ioredis";
import type { Session } from "../../../../src/core/contract/system";
import { eventually } from "../../../support/eventually";
import { NEVER, say } from "../../../support/session";
import { allRows, database, keyAt, opened } from "../opened";
import { type OwnServer, ownServer, writer } from "../own-server";

const DATABASES = 300;

describe("many databases of a real Redis", () => {
  let server: OwnServer;
  let client: Redis;
  let session: Session;
  const lost: unknown[] = [];

  before(async () => {
    server = await ownServer(["--databases", `${DATABASES}`]);
    client = writer(server);
    for (let db = 0; db < DATABASES; db++) await client.multi().select(db).set("k", `${db}`).exec();
    await client.select(0);
    session = await opened({ url: server.url }, { lost: (reason) => lost.push(reason), timeout: 60_000 });
  });

  after(async () => {
    await session?.close();
    client?.disconnect();
    await server?.stop();
  });

  const ours = async () => String(await client.client("LIST")).split("name=cluster-observer ").length - 1;
  const all = Array.from({ length: DATABASES }, (_, db) => db);
  const read = async (db: number) => {
    const { bytes } = await session.read(keyAt(db, "k"), { offset: 0, length: 10 }, NEVER);
    return Buffer.from(bytes).toString();
  };

  it("that were looked at leave a handful of connections, and are connected to again without a word", async () => {
    for (const db of all) assert.equal((await allRows(session, database(db))).length, 1);
    await eventually("few connections", ours, (count) => count <= 5);
    for (const db of [0, 1, 2, 3, 4, 5, 0, DATABASES - 1]) assert.equal(await read(db), `${db}`);
    await eventually("few connections", ours, (count) => count <= 5);
    assert.deepEqual(lost, []);
  });

  it("are counted anew with their keys, also under a filter", async () => {
    await client.mset("a:1", "", "a:2", "");
    const { parent } = await session.children(database(0), { limit: 1, filter: "a:1", refresh: true }, NEVER);
    assert.equal(say(parent?.detail?.[0]), `${await client.dbsize()} keys`);
    assert.deepEqual(parent, await session.find(database(0), NEVER));
  });

  it("can be asked at the same time: no connection is closed that waits for an answer", async () => {
    assert.deepEqual(await Promise.all(all.map(read)), all.map(String));
    await eventually("few connections", ours, (count) => count <= 5);
    assert.deepEqual(lost, []);
  });
});

// @needs own:mongodb

import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { startMongodb, tellMongodb } from "../../../dev/servers/neighbours/mongodb";
import { type OwnNeighbour, startOwn } from "../../../dev/servers/neighbours/neighbour";
import { ServerChanged } from "../../../src/core/edits/server-changed";
import { isTrue, valueAt } from "../../../src/systems/mongodb/bson/elements";
import { eventually } from "../../support/eventually";
import { Tunnel } from "../../support/tunnel";
import { describeMongodb, MEMBER } from "./own-server";
import { apply, shopEditors } from "./shop-editor";

const PASSWORD = "identity-phrase-7";

describeMongodb("the MongoDB that a plan was made for", () => {
  const servers: OwnNeighbour[] = [];
  const open = shopEditors();
  let tunnel: Tunnel;
  let folder: string;

  beforeEach(async () => {
    tunnel = await new Tunnel(0).start();
    folder = mkdtempSync(join(tmpdir(), "observer-identity-"));
  });

  afterEach(async () => {
    await tunnel.stop();
    await Promise.all(servers.splice(0).map((server) => server.stop()));
    rmSync(folder, { recursive: true });
  });

  async function start(args: readonly string[] = []): Promise<number> {
    const server = await startOwn({ id: "mongodb", start: (place) => startMongodb(place, args) });
    servers.push(server);
    return server.port;
  }

  const waitForRole = (port: number, role: string) =>
    eventually(
      role,
      async () => (await tellMongodb(port, "admin", { hello: 1 }))[0],
      (hello) => isTrue(valueAt(hello, role)) && valueAt(hello, "$clusterTime") !== undefined,
    );

  async function initiate(primary: number, ...others: readonly number[]): Promise<void> {
    const members = [primary, ...others].map((port, _id) => ({
      _id,
      host: `127.0.0.1:${port}`,
      ...(_id > 0 && { priority: 0, votes: 0 }),
    }));
    await tellMongodb(primary, "admin", { replSetInitiate: { _id: "rs0", members } });
    await waitForRole(primary, "isWritablePrimary");
    for (const port of others) await waitForRole(port, "secondary");
  }

  /** Plans two insertions at one server, and applies one at a stranger and the other where it belongs. */
  async function assertBound(planned: number, stranger: number, own: number, login = {}): Promise<void> {
    tunnel.target = planned;
    const editor = await open(tunnel.port, "directConnection=true", login);
    const [misled, right] = [await editor.insert("items", "{ _id: 1 }"), await editor.insert("items", "{ _id: 1 }")];
    tunnel.target = stranger;
    await assert.rejects(apply(misled), ServerChanged);
    tunnel.target = own;
    assert.equal((await apply(right)).done.length, 1);
    // The stranger's `_id` is still free.
    const direct = await open(stranger, "", login);
    assert.equal((await apply(direct.insert("items", "{ _id: 1 }"))).done.length, 1);
  }

  it("is no other single server at the same port", async () => {
    const [own, stranger] = [await start(), await start()];
    await assertBound(own, stranger, own);
  });

  it("is any member of its replica set, and no other set of the same name", async () => {
    const [primary, secondary, stranger] = [await start(MEMBER), await start(MEMBER), await start(MEMBER)];
    await initiate(primary, secondary);
    await initiate(stranger);
    await assertBound(secondary, stranger, primary);
  });

  it("is also known to a user who may not read the configuration of the set", async () => {
    const keyFile = join(folder, "key");
    writeFileSync(keyFile, "sharedbyallmembers", { mode: 0o600 });
    const args = [...MEMBER, "--keyFile", keyFile];
    const [primary, secondary, stranger] = [await start(args), await start(args), await start(args)];
    for (const [first, ...others] of [[primary, secondary], [stranger]] as const) {
      await initiate(first, ...others);
      const user = { createUser: "ada", pwd: PASSWORD, roles: ["readWriteAnyDatabase"] };
      await tellMongodb(first, "admin", { ...user, writeConcern: { w: 1 + others.length } });
    }
    await assertBound(secondary, stranger, primary, { user: "ada", secrets: { password: PASSWORD } });
  });
});

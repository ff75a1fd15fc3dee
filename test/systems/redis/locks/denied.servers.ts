// @needs own:redis @gate

import assert from "node:assert/strict";
import { said } from "../../../features/locks/entries";
import { holdersOf, Watching } from "../../../features/locks/watching";
import { opened } from "../opened";
import { type OwnServer, ownServer, writer } from "../own-server";

const HOLDER = "ef8ca9c5-eeaf-4a0c-b2a9-4b9b1d7a5f30:47";
const TOKEN = "0123456789abcdef";

/** One reading by a panel, of a user that may not run these commands. */
async function seenWithout(server: OwnServer, ...denied: readonly string[]) {
  const client = writer(server);
  await client.call(
    "ACL",
    "SETUSER",
    "few",
    "reset",
    "on",
    ">secret",
    "~*",
    "+@all",
    ...denied.map((name) => `-${name}`),
  );
  client.disconnect();
  const session = await opened({ url: server.url, user: "few" }, { secrets: { password: "secret" } });
  const watching = Watching.on(session);
  const { locks, missing } = await watching.all();
  await watching.end();
  return {
    locks: locks.map((lock) => [Buffer.from(lock.name).toString(), lock.state, holdersOf(lock).join()]),
    ttls: locks.map(({ ttlMs }) => ttlMs),
    missing: missing.map(({ what, why }) => `${said(what)}: ${said(why)}`),
  };
}

async function withLocks(server: OwnServer): Promise<void> {
  const client = writer(server);
  await client.set("lock:a", TOKEN, "PX", 600_000);
  await client.hset("order:7", HOLDER, "1");
  await client.pexpire("order:7", 600_000);
  client.disconnect();
}

const BOTH = [
  ["lock:a", "held", TOKEN],
  ["order:7", "held", HOLDER],
];

describe("locks where the user may not ask everything", () => {
  let server: OwnServer;
  before(async () => {
    server = await ownServer();
    await withLocks(server);
  });
  after(() => server?.stop());

  it("are shown without MEMORY USAGE, and without GETRANGE", async () => {
    for (const denied of ["memory", "getrange"]) {
      const seen = await seenWithout(server, denied);
      assert.deepEqual([seen.locks, seen.missing], [BOTH, []], denied);
    }
  });

  it("are unknown where no value may be read, and say for how long they are there", async () => {
    const { locks, ttls } = await seenWithout(server, "getrange", "mget");
    assert.deepEqual(locks, [["lock:a", "unknown", ""], BOTH[1]]);
    assert.ok((ttls[0] ?? 0) > 500_000);
  });

  it("are found by their names alone where TYPE is denied, and what is missing is said", async () => {
    const { locks, missing } = await seenWithout(server, "type");
    assert.deepEqual(
      locks.map(([name, state]) => [name, state]),
      [["lock:a", "unknown"]],
    );
    assert.match(
      missing.join("\n"),
      /Locks on 127.0.0.1:\d+ whose names do not suggest a lock: your user is not authorized to run TYPE/,
    );
  });

  it("are shown by a server that does not know MEMORY, as every one before version 4", async () => {
    const old = await ownServer(["--rename-command", "MEMORY", ""]);
    await withLocks(old);
    const watching = await Watching.begin(old, {});
    const { locks } = await watching.all();
    assert.deepEqual(
      locks.map(({ state, ...lock }) => [Buffer.from(lock.name).toString(), state, holdersOf(lock as never).join()]),
      BOTH,
    );
    await watching.end();
    await old.stop();
  });
});

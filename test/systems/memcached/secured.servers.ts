// @needs own:memcached openssl

import assert from "node:assert/strict";
import { chmodSync, writeFileSync } from "node:fs";
import { Authority } from "../../../dev/servers/certificates";
import { startMemcached, tellMemcached } from "../../../dev/servers/neighbours/memcached";
import { type OwnNeighbour, startOwn, stopIn } from "../../../dev/servers/neighbours/neighbour";
import { root } from "../../../src/core/address";
import { SentLog } from "../../../src/core/contract/sent";
import type { Values } from "../../../src/core/contract/system";
import { memcached } from "../../../src/systems/memcached/system";
import { facts, NEVER, openSystem, using } from "../../support/session";
import { assertSurvivesRotation } from "../kit/rotation";

const ROOT = root("p", "memcached");

describe("a Memcached with TLS and a login", () => {
  const authority = new Authority();
  const started: OwnNeighbour[] = [];
  const start = async (...args: readonly string[]) => {
    const server = await startOwn({ id: "memcached", start: (place) => startMemcached(place, args) });
    started.push(server);
    return server;
  };
  let both: OwnNeighbour;

  before(async () => {
    authority.sign("cache.example");
    writeFileSync(authority.file("users"), "observer:gréen tea\nobserver:s3cret\n");
    // The server reads them as another user.
    chmodSync(authority.folder, 0o755);
    for (const name of ["cache.example.key", "users"]) chmodSync(authority.file(name), 0o644);
    const tls = `ssl_chain_cert=${authority.file("cache.example.crt")},ssl_key=${authority.file("cache.example.key")}`;
    both = await start("-Z", "-o", tls, "-Y", authority.file("users"));
  });

  after(async () => {
    await Promise.all(started.map((server) => server.stop()));
    authority.remove();
  });

  const open = (server: OwnNeighbour, values: Values, password = "s3cret", sent?: SentLog) =>
    openSystem(
      memcached,
      "memcached",
      { server: `127.0.0.1:${server.port}`, ...values },
      { secrets: { password }, sent },
    );
  const secure = () => ({ tls: true, ca: authority.file("ca.crt"), serverName: "cache.example" });

  it("is opened with both, and every connection logs in", async () => {
    const sent = new SentLog();
    await using(open(both, { ...secure(), user: "observer" }, "s3cret", sent), async (session) => {
      assert.equal((await session.children(ROOT, { limit: 10 }, NEVER)).nodes.length, 1);
      assert.match(facts(await session.check(NEVER)).Server ?? "", /^Memcached/);
    });
    const operations = sent.after(0).map(({ operation }) => operation);
    assert.deepEqual(operations.slice(0, 3), ["version", "set", "stats"]);
  });

  it("says which field is wrong", async () => {
    await assert.rejects(open(both, secure()), { code: "authentication", message: /requires authentication.*“user”/ });
    await assert.rejects(open(both, { ...secure(), user: "observer" }, "bad-71c"), {
      code: "authentication",
      message: /rejected the username or password/,
    });
    await assert.rejects(open(both, { user: "observer" }), { name: "Failure" });
    await assert.rejects(open(both, { ...secure(), serverName: "other.example" }), { code: "tls" });
  });

  it("gets no password where it asks for none: it would store it", async () => {
    const open_ = await start();
    await using(open(open_, { user: "observer" }), async (session) => {
      assert.equal(facts(await session.check(NEVER)).Keys, "0");
    });
    assert.match(await tellMemcached(open_.port, ["stats"]), /STAT cmd_set 0/);
  });

  it("is explained where it speaks only the binary protocol, as with SASL", async () => {
    const server = await start("-B", "binary");
    await assert.rejects(open(server, { user: "observer" }), { code: "closed", message: /binary protocol/ });
  });

  it("reconnects through a host map with a rotated password", async () => {
    const users = authority.file("rotated");
    const server = await start();
    await assertSurvivesRotation({
      system: memcached,
      values: { server: `localhost:${server.port}`, user: "observer" },
      port: server.port,
      async setPassword(password) {
        writeFileSync(users, `observer:${password}\n`);
        chmodSync(users, 0o644);
        await stopIn(server.dir);
        await startMemcached(server, ["-Y", users]);
      },
    });
  });
});

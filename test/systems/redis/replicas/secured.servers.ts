// @needs own:redis openssl

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Daemon, freePort, isListening, launch, stop, waitUntil } from "../../../../dev/servers/process";
import type { Session, Values } from "../../../../src/core/contract/system";
import { eventually } from "../../../support/eventually";
import { facts, NEVER } from "../../../support/session";
import { allRows, database, withSession } from "../opened";
import { type OwnServer, ownServer } from "../own-server";
import { cli, fromReplica, load, nameOf, PATIENT, QUICK, replicaOf, serving, stopAll, synced } from "./replicated";

describe("replicas behind Sentinel, TLS and ACLs", () => {
  const dir = mkdtempSync(join(tmpdir(), "observer-replicas-"));
  const [ca, key] = [join(dir, "server.crt"), join(dir, "server.key")];
  const tlsPorts = { primary: 0, replica: 0 };
  let primary: OwnServer;
  let replica: OwnServer;
  let sentinel: Daemon | undefined;

  before(async () => {
    const subject = ["-subj", "/CN=localhost", "-addext", "subjectAltName=DNS:localhost,IP:127.0.0.1"];
    execFileSync("openssl", ["req", "-x509", "-newkey", "rsa:2048", "-nodes", "-keyout", key, "-out", ca, ...subject], {
      stdio: "ignore",
    });
    const tls = (port: number) => [
      "--tls-port",
      `${port}`,
      "--tls-cert-file",
      ca,
      "--tls-key-file",
      key,
      "--tls-auth-clients",
      "no",
    ];
    tlsPorts.primary = await freePort();
    primary = await ownServer([...QUICK, ...tls(tlsPorts.primary)], "primary");
    tlsPorts.replica = await freePort();
    replica = await replicaOf(primary.port, ...tls(tlsPorts.replica));
    await cli(primary, "SET", "greeting", "hello");
    await synced(primary, replica);
  });

  after(async () => {
    if (sentinel) await stop(sentinel);
    await stopAll([primary, replica]);
    rmSync(dir, { recursive: true, force: true });
  });

  const secrets = { password: "s3cret-of-the-reader" };
  const withReplicas = (values: Values, use: (session: Session) => Promise<void>) =>
    withSession(
      { url: primary.url, readFrom: "replica", ...values },
      { ...PATIENT, secrets: values.user ? secrets : {} },
      use,
    );
  const createUser = (server: OwnServer, ...rules: string[]) =>
    cli(server, "ACL", "SETUSER", "reader", "reset", "on", `>${secrets.password}`, "~*", "+@read", ...rules);

  async function assertServes(session: Session, server = replica): Promise<void> {
    await serving(session, 1);
    const { text, label } = await load(session, "greeting");
    assert.deepEqual([text, label], ["hello", fromReplica(server)]);
    assert.equal((await allRows(session, database(0))).length, 1);
  }

  for (const field of ["natMap", "hostMap"]) {
    it(`are reached with TLS and a login at the address of ${field}, which a weight may name`, async () => {
      for (const server of [primary, replica]) await createUser(server, "+info", "+ping");
      const mapped = `localhost:${tlsPorts.replica}`;
      const values = {
        url: `rediss://localhost:${tlsPorts.primary}`,
        ca,
        user: "reader",
        [field]: { [nameOf(replica)]: mapped },
      };
      await withReplicas(values, assertServes);
      await withReplicas({ ...values, balance: "weighted", weights: { [mapped]: "0" } }, async (session) => {
        assert.equal(facts(await session.check(NEVER))[`Replica ${mapped}`], `skipped: ${mapped} has the weight 0.`);
      });
    });
  }

  it("are found by ROLE if INFO is denied", async () => {
    for (const server of [primary, replica]) await createUser(server, "+role");
    await withReplicas({ user: "reader" }, assertServes);
  });

  it("cannot be found without either, which the refusal of a scan says", async () => {
    for (const server of [primary, replica]) await createUser(server);
    await withReplicas({ user: "reader" }, async (session) => {
      await assert.rejects(allRows(session, database(0)), { message: /^No replica of .*NOPERM.*'info'/ });
      assert.equal((await load(session, "greeting")).label, "From the primary: no replica is available");
    });
  });

  it("are skipped if they do not know the user, since ACLs are not replicated", async () => {
    await createUser(primary, "+info");
    await cli(replica, "ACL", "DELUSER", "reader");
    await withReplicas({ user: "reader" }, (session) =>
      assert.rejects(allRows(session, database(0)), { message: /^No replica of .* rejected the username or password/ }),
    );
  });

  it("are those of the master that a Sentinel names, also after a failover", async () => {
    const port = await freePort();
    const file = join(dir, "sentinel.conf");
    writeFileSync(file, `port ${port}\nbind 127.0.0.1\nsentinel monitor main 127.0.0.1 ${primary.port} 1\n`);
    sentinel = await launch({ name: "sentinel", dir, command: "redis-server", args: [file, "--sentinel"] });
    await waitUntil(sentinel, () => isListening(port));
    const ask = (...args: string[]) => cli({ ...primary, port }, "SENTINEL", ...args, "main");
    const values = { url: `redis://127.0.0.1:${port}`, master: "main" };
    await withReplicas(values, assertServes);
    await eventually(
      "the failover to begin",
      () => ask("FAILOVER"),
      (reply) => reply === "OK",
    );
    await eventually(
      "the new master",
      () => ask("GET-MASTER-ADDR-BY-NAME"),
      (reply) => reply.endsWith(`${replica.port}`),
    );
    // The Sentinel would do this itself, but only after some seconds.
    await cli(primary, "REPLICAOF", "127.0.0.1", `${replica.port}`);
    await withReplicas(values, (session) => assertServes(session, primary));
  });
});

// @needs sshd

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { SSH_PASSPHRASE, SSH_PASSWORD, type SshServers, startSshServers } from "../../../dev/servers/access/sshd";
import { freePort, isListening } from "../../../dev/servers/process";
import type { RouteHost, SshQuestion } from "../../../src/connections/dialer/route";
import { SessionPool } from "../../../src/connections/session-pool";
import { root } from "../../../src/core/address";
import type { Destination } from "../../../src/core/contract/server";
import type { Session } from "../../../src/core/contract/system";
import { redis } from "../../../src/systems/redis/system";
import { NEVER } from "../../support/session";
import { eventually } from "../../workbench/eventually";
import { exchange, type FarServer, startFarServer } from "./far-server";

describe("SSH routes", () => {
  let sshd: SshServers;
  let far: FarServer;
  const pools: SessionPool[] = [];

  before(async () => {
    [sshd, far] = [await startSshServers(), await startFarServer()];
  });
  afterEach(() => Promise.all(pools.splice(0).map((pool) => pool.dispose())));
  after(async () => {
    far?.stop();
    await sshd?.stop();
  });

  function connect(ssh: string, sshConfig = sshd.config, host: Partial<RouteHost> = {}) {
    const system = { ...redis, open: async () => ({ close: async () => {} }) as Session };
    const pool = new SessionPool([system], {
      timeout: () => 60_000,
      setting: (_system, _name, fallback) => fallback,
      assertAllowed: () => {},
      secret: async () => undefined,
      log: () => {},
      ...host,
    });
    const values = { url: "redis://db.corp.test", ssh, sshConfig };
    const connection = {
      profile: { id: "p", name: "P", access: "observe" },
      name: "c",
      system: "redis",
      values,
    } as const;
    pool.configure([connection]);
    pools.push(pool);
    const address = root("p", "c");
    const call = (destination: Destination = far) =>
      pool.run(address, NEVER, async (_, signal) =>
        exchange(await (await pool.access(address)).dialer.dial(destination, signal)),
      );
    return { pool, connection, call };
  }

  function answering(...answers: (string | undefined)[]) {
    const asked: SshQuestion[] = [];
    return { asked, askSsh: async (question: SshQuestion) => answers[asked.push(question) - 1] };
  }

  const untilDisconnected = () =>
    eventually(
      "the end of ssh",
      async () => sshd.connections(),
      (open) => open === 0,
    );

  it("shares one login over two hops, restarts after a drop, and ends with its last user", async () => {
    const before = sshd.logins();
    const [first, second] = [connect("twohops"), connect("twohops")];
    const responses = await Promise.all(Array.from({ length: 30 }, (_, index) => (index % 2 ? first : second).call()));
    assert.deepEqual(new Set(responses), new Set(["hello world"]));
    await first.pool.dispose();
    await second.call();
    assert.equal(sshd.logins(), before + 1);
    sshd.drop();
    await eventually("a new tunnel", second.call, (response) => response === "hello world");
    assert.equal(sshd.logins(), before + 2);
    await second.pool.dispose();
    await untilDisconnected();
  });

  it("ends when the window is killed", async () => {
    const child = spawn(process.execPath, ["--import", "tsx", join(__dirname, "killed-window.ts"), sshd.config]);
    assert.deepEqual(await once(child, "exit"), [null, "SIGKILL"]);
    await untilDisconnected();
  });

  it("gives each socket its own cause from the far side", async () => {
    const { call } = connect("onehop");
    await Promise.all([
      assert.rejects(call({ ...far, port: await freePort() }), {
        code: "refused",
        message: /through the SSH host onehop/,
      }),
      // A label of more than 63 characters fails without a DNS query.
      assert.rejects(call({ ...far, host: `${"x".repeat(64)}.test` }), { code: "unresolvable" }),
      assert.rejects(call({ ...far, socket: join(sshd.dir, "redis.sock") }), { code: "invalid", field: "ssh" }),
    ]);
  });

  it("works with a configuration for terminals, without its side effects", async () => {
    const [local, remote, trace] = [await freePort(), await freePort(), join(sshd.dir, "trace")];
    const common = [
      "Host twohops",
      "ControlMaster auto",
      `ControlPath ${trace}`,
      "ControlPersist 5",
      "RemoteCommand tmux",
      "RequestTTY force",
      "ForkAfterAuthentication yes",
      "LogLevel QUIET",
      "PermitLocalCommand yes",
      `LocalCommand touch ${trace}`,
    ];
    const forwardings = [
      `LocalForward ${local} localhost:${far.port}`,
      `RemoteForward ${remote} localhost:${far.port}`,
    ];
    for (const more of [[], forwardings]) {
      const { call } = connect("twohops", sshd.configWith(...common, ...more));
      await assert.rejects(call({ ...far, port: local }), { code: "refused" });
      assert.equal(await call(), "hello world");
      assert.deepEqual([await isListening(remote), existsSync(trace)], [false, false]);
    }
  });

  it("names a dead jump host and does not connect directly", async () => {
    const before = far.accepted();
    const { call, pool, connection } = connect("twohops", sshd.configWith("Host jump", `Port ${await freePort()}`));
    await assert.rejects(call({ ...far, host: "127.0.0.1" }), {
      code: "refused",
      field: "ssh",
      message: /SSH host twohops.*Connection refused/,
    });
    assert.equal(far.accepted(), before);
    assert.equal(pool.state(connection).state, "failed");
  });

  it("explains a silent host, a wrong configuration and a missing ssh", async () => {
    await assert.rejects(connect("onehop", sshd.configWith("ProxyCommand sleep 60"), { timeout: () => 300 }).call(), {
      code: "timeout",
      field: "ssh",
    });
    await assert.rejects(connect("onehop", sshd.configWith("Nonsense yes")).call(), {
      field: "sshConfig",
      message: /nonsense/,
    });
    const { PATH } = process.env;
    process.env.PATH = sshd.dir;
    try {
      await assert.rejects(connect("onehop").call(), /Install the OpenSSH client/);
    } finally {
      process.env.PATH = PATH;
    }
  });

  it("does not count the user's time, also after a drop", async () => {
    let questions = 0;
    let timeout = 60_000;
    const askSsh = async () => {
      questions++;
      // A call that starts while the question is open would time out at once.
      timeout = 1;
      waiting.push(call());
      await sleep(50);
      timeout = 60_000;
      return SSH_PASSPHRASE;
    };
    const waiting: Promise<string>[] = [];
    const { call } = connect("locked", sshd.configWith("Host locked", "ProxyJump jump"), {
      askSsh,
      timeout: () => timeout,
    });
    await call();
    // The drop must not cut the call that waited for the first answer.
    await waiting[0];
    sshd.drop();
    await eventually("a second login", call, () => questions === 2);
    assert.deepEqual(await Promise.all(waiting), ["hello world", "hello world"]);
  });

  it("repeats a canceled or rejected login only at the user's request", async () => {
    const user = answering(undefined, "bad-71c", SSH_PASSWORD);
    const { call, pool } = connect("password", sshd.configWith("NumberOfPasswordPrompts 1"), user);
    for (const [index, message] of [/was canceled/, /Permission denied/].entries()) {
      for (let poll = 0; poll < 3; poll++) await assert.rejects(call(), { code: "authentication", message });
      assert.equal(user.asked.length, index + 1);
      pool.allowRetry();
    }
    assert.equal(await call(), "hello world");
    assert.equal(readFileSync(join(sshd.dir, "inner.log"), "utf8").match(/Failed (password|none)/g)?.length, 1);
  });

  it("says so if a login needs a prompt outside the editor", async () => {
    await assert.rejects(connect("password").call(), { code: "authentication", message: /only the editor can ask/ });
  });

  it("stores an unknown host key only after a confirmation", async () => {
    const file = join(sshd.dir, "new_hosts");
    const user = answering(undefined, "yes");
    const { call, pool } = connect("onehop", sshd.configWith(`UserKnownHostsFile ${file}`), user);
    await assert.rejects(call(), /was canceled/);
    assert.ok(!existsSync(file));
    pool.allowRetry();
    await call();
    assert.ok(existsSync(file));
    assert.equal(user.asked[1]?.kind, "confirmation");
    assert.match(user.asked[1].prompt, /SHA256:/);
  });

  for (const hop of ["jump", "twohops"])
    it(`refuses a changed key of ${hop}, even with a lax configuration`, async () => {
      const file = join(sshd.dir, "old_hosts");
      writeFileSync(file, `jump,inner ${readFileSync(join(sshd.dir, "id_plain.pub"))}`);
      const config = sshd.configWith(
        "StrictHostKeyChecking no",
        "LogLevel QUIET",
        `Host ${hop}`,
        `UserKnownHostsFile ${file}`,
      );
      await assert.rejects(connect("twohops", config).call(), /has changed.*SHA256:.*ssh-keygen -R/);
    });
});

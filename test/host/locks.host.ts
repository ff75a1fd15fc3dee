// @needs redis kafka hdfs @core

import assert from "node:assert/strict";
import { mock } from "node:test";
import { Redis } from "ioredis";
import { commands, type QuickPickItem, TabInputWebview, Uri, window, workspace } from "vscode";
import { casLock, redlock5 } from "../../dev/servers/locks/node";
import { redisCli } from "../../dev/servers/redis";
import { servers } from "../../dev/servers/shared";
import type { ApiLock, ApiLocks, ClusterObserverApi } from "../../src/api";
import { type SessionHost, SessionPool } from "../../src/connections/session-pool";
import { root } from "../../src/core/address";
import type { Access, Connection } from "../../src/core/contract/system";
import { hasCode } from "../../src/core/failure";
import { LockService } from "../../src/observer/monitors/lock-service";
import { openSession } from "../../src/systems/redis/session";
import { redis } from "../../src/systems/redis/system";
import { LockChanges } from "../../src/vscode/panels/pages/locks/lock-changes";
import { eventually } from "../support/eventually";
import { api, localProfile, setProfiles } from "./profiles";

const connection = Uri.parse("cluster://local/redis", true);
const PREFIX = "locks-host:";

describe("locks", () => {
  let observer: ClusterObserverApi;
  let client: Redis;
  const cas = casLock(servers().redis);
  const redlock = redlock5([servers().redis]);

  before(async () => {
    await setProfiles([localProfile()]);
    observer = await api();
    client = new Redis({ host: "127.0.0.1", port: servers().redis.port });
    await client.set(`${PREFIX}leaked`, "0123456789abcdef");
    await client.rpush(`${PREFIX}list`, "no lock");
  });

  after(async () => {
    await commands.executeCommand("workbench.action.closeAllEditors");
    await client.del(...(await client.keys(`${PREFIX}*`)));
    client.disconnect();
    cas.close();
    redlock.close();
  });

  const named = ({ locks }: ApiLocks, name: string): ApiLock => {
    const found = locks.find((lock) => lock.name === PREFIX + name);
    assert.ok(found, `${name} is not among ${locks.map((lock) => lock.name).join(", ")}`);
    return found;
  };

  it("say who holds a lock and for how long, as the server's own tool does", async () => {
    const { value } = await cas.acquire(`${PREFIX}cas`, 600_000);
    const other = await redlock.acquire(`${PREFIX}redlock`, 600_000);
    const all = await observer.locks(connection, { patterns: [`${PREFIX}*`] });
    const left = Number(await redisCli(servers().redis, ["PTTL", `${PREFIX}cas`]));
    const own = named(all, "cas");
    assert.deepEqual([own.state, own.holder, own.waiters], ["held", value, "unknown"]);
    assert.ok(own.ttlMs !== null && own.ttlMs >= left && own.ttlMs <= 600_000, `${own.ttlMs}, and then ${left}`);
    assert.equal(named(all, "redlock").holder, other.value);
    assert.deepEqual([named(all, "leaked").state, named(all, "leaked").ttlMs], ["leaked", null]);
    assert.equal(named(all, "list").state, "notLockShaped");
    assert.ok(own.evidence.some((sentence) => sentence.includes("for another")));
    assert.deepEqual(all.missing, []);
    assert.equal(all.coverage?.complete, true);
    assert.ok(all.locks.every(({ name }) => name.startsWith(PREFIX)));
  });

  it("tell of one key, whatever it is, and of a name that does not exist", async () => {
    const { locks } = await observer.locks(Uri.parse(`cluster://local/redis/0/${PREFIX}leaked`, true));
    assert.deepEqual(
      locks.map(({ name, state }) => [name, state]),
      [[`${PREFIX}leaked`, "leaked"]],
    );
    const free = await observer.locks(connection, { patterns: [`${PREFIX}nobody`] });
    assert.deepEqual([named(free, "nobody").state, named(free, "nobody").ttlMs], ["free", null]);
  });

  it("tell of a lock that was taken after the first call", async () => {
    await observer.locks(connection);
    const { value } = await redlock.acquire(`${PREFIX}later`, 600_000);
    assert.equal(named(await observer.locks(connection), "later").holder, value);
  });

  it("say why there is no answer", async () => {
    await assert.rejects(observer.locks(Uri.parse("cluster://nobody/redis", true)), /No profile has the ID “nobody”/);
    await assert.rejects(observer.locks(Uri.parse("cluster://local/kafka", true)), /has no locks to show/);
    const controller = new AbortController();
    controller.abort();
    await assert.rejects(observer.locks(connection, { signal: controller.signal }), /canceled/);
  });

  const panels = () =>
    window.tabGroups.all
      .flatMap((group) => group.tabs)
      .filter((tab) => tab.input instanceof TabInputWebview && /clusterObserver\.locks$/.test(tab.input.viewType));

  it("open as one panel for a connection, titled by its profile", async () => {
    await commands.executeCommand("clusterObserver.showLocks");
    await eventually("the panel", () => panels().length === 1);
    assert.equal(panels()[0]?.label, "Lock Status");
    await commands.executeCommand("clusterObserver.showLocks");
    await commands.executeCommand("clusterObserver.refreshLocks");
    assert.equal(panels().length, 1);
  });

  it("are looked at every two seconds, and every ten in the background, unless told", () => {
    const configuration = workspace.getConfiguration("clusterObserver.locks");
    assert.equal(configuration.get("interval"), 2);
    assert.equal(configuration.get("watchInterval"), 10);
  });

  /** The parts of the extension that change locks, with a profile of this access. */
  function partsFor(access: Access) {
    const profile = { id: "own", name: "own", access };
    const own: Connection = {
      profile,
      name: "redis",
      system: "redis",
      values: { url: `redis://127.0.0.1:${servers().redis.port}` },
    };
    const host: SessionHost = {
      timeout: () => 10_000,
      setting: (_system, _name, fallback) => fallback,
      secret: async () => undefined,
      log: () => {},
      assertAllowed: () => {},
    };
    const pool = new SessionPool([{ ...redis, open: openSession }], host);
    pool.configure([own]);
    const service = new LockService(pool, () => {});
    const changes = new LockChanges(service);
    const end = async () => {
      service.dispose();
      await pool.dispose();
    };
    return { service, changes, place: root("own", "redis"), end };
  }

  it("are never changed in a profile that observes, whoever asks", async () => {
    const name = `${PREFIX}forged`;
    await cas.acquire(name, 600_000);
    const { service, changes, place, end } = partsFor("observe");
    const { locks } = await service.monitor(place).once(new AbortController().signal, [name]);
    const [lock] = locks;
    assert.ok(lock?.release, "there is a plan");
    assert.deepEqual(changes.offered(place, lock), []);
    for (const id of ["release", "extend"] as const) {
      const planning = changes.createEdit(id, place, lock).source.plan(id, [place], {}, new AbortController().signal);
      await assert.rejects(planning, (error) => hasCode(error, "forbidden"));
    }
    assert.equal(service.source(place)?.actions, undefined);
    await end();
    assert.notEqual(await client.get(name), null);
  });

  it("offer what can be done safely in a profile that may edit", async () => {
    const { service, changes, place, end } = partsFor("edit");
    const { locks } = await service.monitor(place).once(new AbortController().signal, [`${PREFIX}*`]);
    const offered = (name: string) => {
      const lock = locks.find(({ id }) => id === PREFIX + name);
      return lock && [...changes.offered(place, lock)];
    };
    assert.deepEqual(offered("cas"), ["extend", "release"]);
    assert.deepEqual(offered("leaked"), ["release"]);
    assert.deepEqual(offered("list"), []);
    await end();
  });

  describe("released from the palette", () => {
    const name = `${PREFIX}palette`;
    let writes = 0;

    /** Writes the profile, and waits until the extension has read it: a second profile marks each write. */
    async function configure(patterns: readonly string[], access: Access = "edit"): Promise<void> {
      const connections = [{ system: "redis", url: `redis://127.0.0.1:${servers().redis.port}`, locks: { patterns } }];
      const marker = `write-${++writes}`;
      await setProfiles([
        { name: "editing", access, connections },
        { name: marker, connections: [] },
      ]);
      await eventually("the profiles are read", () => observer.profiles().some(({ id }) => id === marker));
    }

    beforeEach(async () => {
      await client.set(name, "0123456789abcdef", "PX", 3_600_000);
      await commands.executeCommand("workbench.action.closeAllEditors");
      await configure([name]);
    });
    afterEach(() => mock.restoreAll());
    after(() => setProfiles([localProfile()]));

    /** Runs the command and confirms its dialog, which VS Code does not show in tests. Returns the error messages. */
    async function release(duringDialog: () => Promise<void>): Promise<readonly string[]> {
      const errors: string[] = [];
      mock.method(window, "showQuickPick", async (items: readonly QuickPickItem[]) =>
        items.find(({ label }) => label === name),
      );
      mock.method(window, "showWarningMessage", async (_question: string, _options: unknown, button: string) => {
        await duringDialog();
        return button;
      });
      mock.method(window, "showErrorMessage", async (message: string) => void errors.push(message));
      await commands.executeCommand("clusterObserver.releaseLock");
      return errors;
    }

    it("are deleted after the confirmation", async () => {
      assert.deepEqual(await release(async () => {}), []);
      assert.equal(await client.exists(name), 0);
    });

    it("stay if the connection has changed while the confirmation was open", async () => {
      assert.deepEqual(await release(() => configure([name, "other"])), [
        "The profile editing has changed in the meantime, so nothing was done. Try again with the changed profile.",
      ]);
      assert.equal(await client.exists(name), 1);
    });

    it("stay if the profile has become read-only while the confirmation was open", async () => {
      const [error = ""] = await release(() => configure([name], "observe"));
      assert.match(error, /^The profile editing is read-only/);
      assert.equal(await client.exists(name), 1);
    });
  });
});

// @needs own:redis @gate

import assert from "node:assert/strict";
import type { Redis } from "ioredis";
import type { EditOutcome } from "../../../src/core/contract/edit";
import type { Access } from "../../../src/core/contract/system";
import { createLockEdit, type LockChange, type LockEditId } from "../../../src/observer/edits/lock-edits";
import { Watching } from "../../features/locks/watching";
import { CutProxy } from "../../support/cut-proxy";
import { planned, told } from "../../support/editor";
import { NEVER, say } from "../../support/session";
import { locksOf, masters, stopAll } from "../../systems/redis/locks/masters";
import { keyAt, ROOT } from "../../systems/redis/opened";
import { type OwnServer, writer } from "../../systems/redis/own-server";

const HOUR_MS = 3_600_000;
const PATTERNS = { "locks.patterns": ["job"] };

/** An edit of the lock `job` as the monitor shows it now. */
async function editLock(watching: Watching, id: LockEditId, access: Access = "edit") {
  const changes: LockChange[] = [];
  const { source } = createLockEdit(id, {
    lock: await watching.see("job"),
    access,
    openSource: async () => locksOf(watching.session),
    onChange: (change) => changes.push(change),
  });
  const plan = (ttl?: string) => source.plan(id, [ROOT], { ttl }, NEVER);
  return {
    form: () => source.form(id, [ROOT], NEVER),
    plan,
    apply: async (ttl?: string): Promise<EditOutcome> => (await plan(ttl)).apply(() => {}, NEVER),
    results: () => changes.map(({ results }) => results?.map(({ result }) => result)),
  };
}

describe("the edits of a lock", () => {
  let servers: readonly OwnServer[];
  let server: OwnServer;
  let client: Redis;
  let watching: Watching;
  let master: string;

  before(async () => {
    servers = await masters(3);
    assert.ok(servers[0]);
    server = servers[0];
    client = writer(server);
    master = `127.0.0.1:${server.port}`;
  });
  beforeEach(async () => {
    await client.set("job", "first", "PX", HOUR_MS);
    watching = await Watching.begin(server, PATTERNS);
  });
  afterEach(() => watching?.end());
  after(async () => {
    client?.disconnect();
    await stopAll(servers);
  });

  it("release it once, after a plan that names the holder and changes nothing", async () => {
    const edit = await editLock(watching, "release");
    assert.deepEqual(await edit.form(), []);
    const plan = await edit.plan();
    assert.equal(
      planned(plan),
      `Release job? This cannot be undone. Another client can then acquire it. Deletes the lock of first, unless it has changed hands. The holder is not told. If it is still working, two clients can work at once. ${master}: deletes job if it still holds exactly first.`,
    );
    assert.equal(await client.get("job"), "first");
    const outcome = await plan.apply(() => {}, NEVER);
    assert.deepEqual([told(outcome), outcome.changed], [["job was released."], [keyAt(0, "job")]]);
    assert.deepEqual(edit.results(), [undefined, ["done"]]);
    assert.equal(await client.get("job"), null);
    await client.set("job", "first");
    await assert.rejects(
      plan.apply(() => {}, NEVER),
      { code: "invalid" },
    );
    assert.equal(await client.get("job"), "first");
  });

  for (const id of ["release", "extend"] as const) {
    it(`do not ${id} it if it has changed hands since it was shown, even if a later sample has the new holder`, async () => {
      const edit = await editLock(watching, id);
      await client.set("job", "second", "PX", HOUR_MS);
      await watching.see("job");
      const outcome = await edit.apply("2h");
      assert.deepEqual(told(outcome), [
        `job on ${master}: It is no longer the lock that was shown. Nothing was changed.`,
      ]);
      assert.deepEqual([outcome.done, outcome.failed[0]?.unconfirmed], [[], false]);
      assert.equal(await client.get("job"), "second");
      assert.ok((await client.pttl("job")) <= HOUR_MS);
    });

    it(`do not ${id} it in a read-only profile`, async () => {
      const edit = await editLock(watching, id, "observe");
      await assert.rejects(edit.form(), { code: "forbidden" });
      await assert.rejects(edit.plan("2h"), { code: "forbidden" });
    });
  }

  it("extend it by the durations of Set Time to Live", async () => {
    for (const [typed, ms] of [
      ["1.5h", 1.5 * HOUR_MS],
      ["7d", 168 * HOUR_MS],
    ] as const) {
      assert.deepEqual(told(await (await editLock(watching, "extend")).apply(typed)), ["job was extended."]);
      const left = await client.pttl("job");
      assert.ok(left <= ms && left > ms - HOUR_MS / 4, `${typed}: ${left}`);
    }
  });

  it("suggest the longest time to live seen, and refuse a shorter one, none, and more than 30 days", async () => {
    const edit = await editLock(watching, "extend");
    const [input] = await edit.form();
    const suggested = (await watching.see("job")).largestTtlMs ?? 0;
    assert.equal(input?.fallback, suggested % 1_000 ? `${suggested}ms` : `${suggested / 1_000}s`);
    assert.equal(input?.check?.("30d"), undefined);
    for (const [typed, message] of [
      ["10 s", /a lock is never shortened/],
      ["0", /a lock is never shortened/],
      ["none", /Enter a duration such as 90s, .*1500ms\.$/],
      ["31d", /at most 30 d/],
      ["99999 h", /at most 30 d/],
    ] as const) {
      assert.match(say(input?.check?.(typed)), message);
      await assert.rejects(edit.plan(typed), { code: "invalid", message });
    }
  });

  it("do not add a time to live to a lock without one", async () => {
    await client.persist("job");
    await assert.rejects((await editLock(watching, "extend")).plan("2h"), { code: "unsupported" });
  });

  it("report each master of a quorum that did not make the change", async () => {
    const clients = servers.map((one) => writer(one));
    const quorum = await Watching.begin(server, { ...PATTERNS, "locks.masters": servers.map(({ url }) => url) });
    try {
      await Promise.all(clients.map((one) => one.set("job", "first", "PX", HOUR_MS)));
      const edit = await editLock(quorum, "release");
      await client.set("job", "second");
      assert.deepEqual(told(await edit.apply()), [
        "job was released on 2 of 3 masters.",
        `job on ${master}: It is no longer the lock that was shown. Nothing was changed.`,
      ]);
      assert.deepEqual(edit.results().at(-1), ["changed", "done", "done"]);
      assert.deepEqual(await Promise.all(clients.map((one) => one.get("job"))), ["second", null, null]);
    } finally {
      for (const one of clients) one.disconnect();
      await quorum.end();
    }
  });

  it("report a release as unconfirmed, never as failed, if only its response is lost", async () => {
    const proxy = await new CutProxy(server.port).start();
    const seen = new Set<string>();
    try {
      await proxy.atEachStep(async (arm) => {
        await client.set("job", "first", "PX", HOUR_MS);
        const proxied = await Watching.begin(server, {
          ...PATTERNS,
          "locks.masters": [`redis://127.0.0.1:${proxy.port}`],
        });
        try {
          const plan = await (await editLock(proxied, "release")).plan();
          arm();
          const { done, failed } = await plan.apply(() => {}, NEVER);
          const reported = done.length ? "done" : failed[0]?.unconfirmed ? "unconfirmed" : "failed";
          seen.add(`${reported}, ${(await client.exists("job")) ? "held" : "free"}`);
        } finally {
          await proxied.end();
        }
      });
    } finally {
      await proxy.stop();
    }
    assert.deepEqual([...seen], ["failed, held", "unconfirmed, held", "unconfirmed, free", "done, free"]);
  });
});

// @needs own:redis @gate

import assert from "node:assert/strict";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Redis } from "ioredis";
import { root } from "../../../src/core/address";
import type { MonitorState, Subscription } from "../../../src/features/subscription";
import { createObserver, type Observer } from "../../../src/observer/observer";
import { runOperation } from "../../../src/observer/operations/run";
import type { OverviewSnapshot } from "../../../src/observer/overview/snapshot";
import { TEXT_ADDRESSES } from "../../../src/observer/plain-host";
import { eventually } from "../../support/eventually";
import { NEVER, say } from "../../support/session";
import { type OwnServer, ownServer, writer } from "../../systems/redis/own-server";
import { testHost } from "../test-host";

const REDIS = root("dev", "redis");
const [FIRST, SECOND, WRONG] = ["first-7c41d0", "second-93be15", "wrong-5fa822"];

describe("a rejected login, with Consumer Lag, Lock Status, Cluster Health and the Overview open", () => {
  let server: OwnServer;
  let admin: Redis;
  let observer: Observer;
  let stored: string;
  let values: object;
  let pages: Subscription<unknown>[];
  let overview: Subscription<OverviewSnapshot>;

  const setPassword = (password: string) =>
    admin.acl("SETUSER", "app", "on", "resetpass", `>${password}`, "~*", "&*", "+@all");
  const dropClients = () => admin.client("KILL", "USER", "app");

  async function countRejections(): Promise<number> {
    const entries = (await admin.acl("LOG")) as readonly unknown[][];
    return entries.reduce((sum, [, count, , reason]) => sum + (reason === "auth" ? Number(count) : 0), 0);
  }

  async function open(password: string, more: object = {}): Promise<void> {
    [stored, values] = [password, more];
    const connection = () => ({ system: "redis", url: server.url, user: "app", allowTrace: true, ...values });
    observer = createObserver(
      testHost({
        sources: (name) =>
          name === "profiles" ? [{ origin: "user", value: [{ name: "dev", connections: [connection()] }] }] : [],
        storedSecret: async () => stored,
      }),
    );
    const monitors = await observer.monitors();
    const options = { intervalMs: 200, listener: () => {} };
    pages = [monitors.lag, monitors.locks, monitors.health].map((service) => service.subscribe(REDIS, options));
    overview = monitors.followOverview(root("dev", ""), options);
    overview.set({ paused: false });
    pages.push(overview);
    monitors.trouble.setPolled(["dev"]);
  }

  const describeState = ({ status, nextAt, failure }: MonitorState<unknown>) =>
    `${status}, ${nextAt ? "planned" : "no next read"}, ${/not tried again/.test(say(failure?.fix)) ? "said" : "silent"}`;

  /** No page has a timer left, so the count is final. */
  async function assertStopped(rejections: number): Promise<void> {
    await eventually(async () => {
      assert.ok((await countRejections()) >= rejections);
      assert.equal(observer.state(getConnection()).state, "failed");
      for (const { state } of pages) assert.equal(describeState(state), "failed, no next read, said");
    });
    assert.equal(await countRejections(), rejections);
  }

  const getConnection = () => observer.connection(REDIS) ?? assert.fail();
  const allWork = () => eventually("all pages", () => pages.every(({ state }) => state.snapshot && !state.failure));
  const callApi = () => runOperation(observer, TEXT_ADDRESSES, "list", "cluster://dev/redis/0", {});

  before(async () => {
    server = await ownServer([], "rejected-login");
    admin = writer(server);
    for (const db of [0, 1, 2, 3]) await admin.pipeline().select(db).set("lock:report", "a", "EX", 3_600).exec();
  });

  beforeEach(async () => {
    await setPassword(FIRST);
    await admin.acl("LOG", "RESET");
  });

  afterEach(async () => {
    for (const page of pages) page.dispose();
    await observer.dispose();
  });

  after(async () => {
    admin?.disconnect();
    await server?.stop();
  });

  it("is sent once, and once more for each refresh, “Connect”, call of a program and new password", async () => {
    await open(WRONG);
    await assertStopped(1);
    pages[0]?.refresh();
    await assertStopped(2);
    observer.allowRetry();
    await assert.rejects(observer.check(REDIS, NEVER), { code: "authentication" });
    await assertStopped(3);
    await assert.rejects(callApi(), { code: "authentication" });
    await assertStopped(4);
    await observer.useNewSecret(getConnection());
    await assertStopped(5);
    stored = FIRST;
    await observer.useNewSecret(getConnection());
    await allWork();
    assert.equal(await countRejections(), 5);
  });

  it("is not sent for a page that opens later, or for another read of the editor", async () => {
    await open(WRONG);
    await assertStopped(1);
    pages.push((await observer.monitors()).metrics.subscribe(REDIS, { intervalMs: 200, listener: () => {} }));
    await assert.rejects(observer.children(REDIS, { limit: 10 }, NEVER), { code: "authentication" });
    await assertStopped(1);
  });

  it("is sent again after the profile has changed", async () => {
    await open(WRONG);
    await assertStopped(1);
    values = { delimiter: "/" };
    observer.profiles.reload();
    await assertStopped(2);
  });

  it("is sent once if the password changes while they are open, and one refresh resumes all of them", async () => {
    await open(FIRST);
    await allWork();
    await setPassword(SECOND);
    await dropClients();
    await assertStopped(1);
    await setPassword(FIRST);
    pages[1]?.refresh();
    await allWork();
    assert.equal(await countRejections(), 1);
  });

  it("is sent once if only the sockets for further databases need the changed password", async () => {
    await open(FIRST);
    await allWork();
    await setPassword(SECOND);
    const find = (db: number) => observer.find({ ...REDIS, path: [`${db}`, "absent"] }, NEVER);
    for (const databases of [[11, 12, 13], [11], [14]])
      await Promise.all(databases.map((db) => assert.rejects(find(db), { code: "authentication" })));
    await assertStopped(1);
  });

  it("does not occur if “passwordCommand” has the new password, even after the command has failed", async () => {
    const file = join(server.dir, "password");
    writeFileSync(file, FIRST);
    const print = "process.stdout.write(require('fs').readFileSync(process.argv[1]))";
    await open("", { passwordCommand: [process.execPath, "-e", print, file] });
    await allWork();
    rmSync(file);
    await setPassword(SECOND);
    await dropClients();
    // The Overview goes on polling, so only its card has the failure.
    const getCard = () => overview.state.snapshot?.connections[0]?.health;
    await eventually("the command's failure", () =>
      pages.every((page) => (page === overview ? getCard() : page.state)?.failure?.field === "passwordCommand"),
    );
    writeFileSync(file, SECOND);
    await allWork();
    await eventually("the card", () => Boolean(getCard()?.snapshot) && !getCard()?.failure);
    assert.equal(await countRejections(), 0);
  });
});

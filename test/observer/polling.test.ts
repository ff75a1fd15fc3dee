// One scenario for all pollers. The server is like an HTTP service: each request is a login, and its client remembers
// no rejection. `rejected-login.servers.ts` counts the logins at a real Redis.
import assert from "node:assert/strict";
import { type Address, root } from "../../src/core/address";
import type { Session, System } from "../../src/core/contract/system";
import { coverageOf } from "../../src/core/coverage";
import { Failure, type FailureParts } from "../../src/core/failure";
import { choosePause } from "../../src/core/polling";
import { verbatim } from "../../src/core/text";
import type { PlaceMark } from "../../src/features/changes/marks/place-mark";
import { BusyWatch } from "../../src/features/changes/runs/busy-watch";
import { FollowedEntries } from "../../src/features/entries/followed-entries";
import { ListFeed } from "../../src/features/lag/list-feed";
import type { LagSnapshot } from "../../src/features/lag/snapshot";
import { Monitor } from "../../src/features/monitor";
import { compileFilter } from "../../src/features/search/filter";
import { RunningSearch } from "../../src/features/search/running-search";
import type { MonitorState } from "../../src/features/subscription";
import { Follower } from "../../src/observer/live/follower";
import { createObserver, type Observer } from "../../src/observer/observer";
import { PageReading } from "../../src/observer/pages/page-reading";
import { subscribeToQueues } from "../../src/observer/pages/queue-reading";
import { redis } from "../../src/systems/redis/system";
import { Watches } from "../../src/vscode/panels/frame/watches";
import { ManualClock } from "../support/manual-clock";
import { NEVER, say } from "../support/session";
import { testHost } from "./test-host";

const ADDRESS: Address = root("dev", "redis");
const [MINUTE, HOUR] = [60_000, 3_600_000];
const EVERY_SECOND = { intervalMs: 1_000, listener: () => {} };

interface World {
  readonly observer: Observer;
  readonly clock: ManualClock;
  /** Sends one request. */
  ask(signal: AbortSignal): Promise<unknown>;
}

interface Poller {
  refresh(): void;
  /** What its page says. Absent: the connection's row or the search's own state shows the failure. */
  readonly getFailure?: () => Failure | undefined;
}

const fromSubscription = (subscription: { readonly state: MonitorState<unknown>; refresh(): void }): Poller => ({
  refresh: () => subscription.refresh(),
  getFailure: () => subscription.state.failure,
});

const POLLERS: Readonly<Record<string, (world: World) => Promise<Poller> | Poller>> = {
  "a monitor": ({ clock, ask }) => fromSubscription(new Monitor({ clock, read: ask }).subscribe(EVERY_SECOND)),
  "the page of a queue": ({ observer, clock }) =>
    fromSubscription(subscribeToQueues(observer, ADDRESS, false, EVERY_SECOND, () => {}, clock)),
  async "the page of a topic"({ observer, clock }) {
    const page = new PageReading({
      sessions: observer,
      lag: (await observer.monitors()).lag,
      address: ADDRESS,
      offer: { tabs: [] } as never,
      mayPoll: () => true,
      isProduction: () => false,
      lagIntervalMs: () => 1_000,
      changed: () => {},
      clock,
    });
    page.show("search");
    return { refresh: () => page.refresh() };
  },
  "the page of a collection"({ observer, clock, ask }) {
    const readPage = async (_: unknown, signal: AbortSignal) => {
      await ask(signal);
      return { type: "list", total: 0, entries: [], edits: {} } as const;
    };
    const host = { clock, readPage, findObstacle: () => undefined, findPollStop: () => observer.findPollStop(ADDRESS) };
    const entries = new FollowedEntries(host, EVERY_SECOND);
    entries.set({ paused: false });
    entries.read();
    return fromSubscription(entries);
  },
  "a list of jobs"({ clock, ask }) {
    const lag = new Monitor({ clock, read: async () => ({ groups: [] }) as unknown as LagSnapshot });
    const feed = new ListFeed(
      {
        chooseSubject: () => "mail",
        chooseTab: () => "failed",
        read: (_, signal) => ask(signal).then(() => ({ items: new Map(), hasMore: false, bytes: 0 })),
        subscribe: (options) => lag.subscribe(options),
        allowsTrace: () => true,
      },
      EVERY_SECOND,
    );
    return fromSubscription(feed);
  },
  "a tree"({ clock, ask }) {
    const level = { parent: ADDRESS, limit: 1, nodes: [], freshness: { confirmedAt: 0 }, list: async () => {} };
    const probe = (_: unknown, signal: AbortSignal) => ask(signal).then(() => []);
    const follower = new Follower({ clock, probe, listLevels: () => [level], endRound: () => 0 });
    follower.start();
    return { refresh: () => void follower.runRound() };
  },
  "a live search"({ clock, ask }) {
    const step = async (_: unknown, signal: AbortSignal) => {
      await ask(signal);
      return { state: "atEnd", hits: [], searched: [], cursor: "end", read: { records: 0, bytes: 0 } } as never;
    };
    const search = new RunningSearch({ filter: compileFilter({}), live: true }, { step, changed: () => {}, clock });
    const switchTabs = () => {
      search.pause(true);
      search.pause(false);
      clock.after(MINUTE / 2, switchTabs);
    };
    clock.after(MINUTE / 2, switchTabs);
    return { refresh: () => search.more() };
  },
  "the watch for busy places"({ clock, ask }) {
    const mark = {
      coverage: coverageOf(0),
      markAgain: () => ask(NEVER).then(() => mark),
      compare: () => ask(NEVER).then(() => ({ changes: [] })),
    } as unknown as PlaceMark;
    const watch = new BusyWatch((ms) => new Promise<void>((resolve) => clock.after(ms, resolve)));
    const refresh = () => void watch.watch({ id: "mark", places: [], placeMarks: [mark] }, []);
    refresh();
    return { refresh };
  },
};

describe("polling", () => {
  let world: World;
  let server: { refusal?: Partial<FailureParts>; accepted: number; refused: number };

  beforeEach(async () => {
    server = { accepted: 0, refused: 0 };
    const respond = async () => {
      if (!server.refusal) {
        server.accepted++;
        return [];
      }
      server.refused++;
      throw new Failure({ code: "authentication", what: verbatim("No."), ...server.refusal });
    };
    const session = { check: respond, readQueue: respond, pages: { readSummary: respond }, close: async () => {} };
    const system: System = { ...redis, open: async () => session as unknown as Session };
    const profiles = [{ name: "dev", connections: [{ system: "redis", url: "redis://localhost" }] }];
    const observer = createObserver(
      testHost({ sources: (name) => (name === "profiles" ? [{ origin: "user", value: profiles }] : []) }),
      [system],
    );
    world = { observer, clock: new ManualClock(), ask: (signal) => observer.check(ADDRESS, signal) };
    await world.ask(NEVER);
  });

  afterEach(() => world.observer.dispose());

  for (const [name, start] of Object.entries(POLLERS))
    for (const [title, code, sentence] of [
      ["a rejected login", "authentication", /not tried again until you refresh/],
      ["a denied request", "denied", /stopped until you refresh/],
    ] as const)
      it(`of ${name} repeats ${title} only after a refresh`, async () => {
        const { clock } = world;
        const poller = await start(world);
        await clock.pass(6_000);
        assert.ok(server.accepted > 1);
        server.refusal = { code };
        await clock.pass(HOUR);
        assert.equal(server.refused, 1);
        if (poller.getFailure) assert.match(say(poller.getFailure()?.fix), sentence);
        poller.refresh();
        await clock.pass(10 * MINUTE);
        assert.equal(server.refused, 2);
        server.refusal = undefined;
        poller.refresh();
        await clock.pass(0);
        const { accepted } = server;
        await clock.pass(20_000);
        assert.ok(server.accepted > accepted + 1, "It polls again.");
        assert.equal(poller.getFailure?.(), undefined);
      });

  for (const name of ["a monitor", "the page of a queue", "the page of a collection", "a list of jobs", "a tree"])
    it(`of ${name} goes on while a secret cannot be fetched`, async () => {
      const poller = await POLLERS[name]?.(world);
      await world.clock.pass(6_000);
      server.refusal = { login: "renewable" };
      await world.clock.pass(MINUTE);
      server.refusal = undefined;
      const { accepted } = server;
      await world.clock.pass(5 * MINUTE);
      assert.ok(server.accepted > accepted);
      assert.equal(poller?.getFailure?.(), undefined);
    });

  it("makes one attempt for all pages of a connection, which all continue after “Connect”", async () => {
    const { observer, clock } = world;
    const pages = [];
    for (const name of ["the page of a queue", "the page of a collection", "the page of a queue"]) {
      pages.push(await POLLERS[name]?.(world));
      await clock.pass(300);
    }
    server.refusal = {};
    await clock.pass(HOUR);
    assert.equal(server.refused, 1);
    for (const page of pages) assert.match(say(page?.getFailure?.()?.fix), /not tried again/);
    server.refusal = undefined;
    await observer.check(ADDRESS, NEVER);
    await clock.pass(2_000);
    for (const page of pages) assert.equal(page?.getFailure?.(), undefined);
  });

  it("goes on if only an additional service has rejected its login", async () => {
    const page = await POLLERS["the page of a queue"]?.(world);
    await world.clock.pass(500);
    server.refusal = { login: "service" };
    await assert.rejects(world.ask(NEVER), { code: "authentication" });
    assert.equal(page?.getFailure?.(), undefined);
  });

  it("says once that the watches of a connection have stopped", async () => {
    const { clock, ask } = world;
    const monitor = new Monitor({ clock, read: (signal) => ask(signal).then(() => ({ takenAt: Date.now() })) });
    const messages: string[] = [];
    const watches = new Watches({
      key: "watches",
      kind: { readTold: () => undefined, noticeOf: () => undefined },
      memento: { keys: () => [], get: () => undefined, update: async () => {} },
      intervalMs: () => 1_000,
      subscribe: (_, options) => monitor.subscribe(options),
      rowsOf: () => new Map(),
      notify: (_, { text }) => messages.push(say(text)),
    });
    server.refusal = {};
    await watches.watch(ADDRESS, "billing");
    await clock.pass(HOUR);
    watches.setInterval();
    assert.deepEqual([server.refused, messages.length], [1, 1]);
    assert.match(messages.join(), /^The watches on dev › redis are paused\. No\. To avoid locking the account/);
  });

  it("pauses for the interval, longer after slow or failed polls, and never beyond the limits", () => {
    const pace = { intervalMs: 4_000, restFactor: 3, maxRestMs: 60_000, maxRetryMs: 30_000 };
    assert.deepEqual(
      [choosePause(pace, 10, 0), choosePause(pace, 2_000, 0), choosePause(pace, HOUR, 0)],
      [4_000, 6_000, 60_000],
    );
    assert.deepEqual([choosePause(pace, 10, 2), choosePause(pace, 10, 5_000)], [16_000, 30_000]);
    assert.equal(choosePause({ ...pace, intervalMs: HOUR }, 10, 3), HOUR);
  });
});

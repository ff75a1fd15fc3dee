import assert from "node:assert/strict";
import type { ConnectionState } from "../../../src/connections/connection-state";
import { type Address, child, root } from "../../../src/core/address";
import type { LevelSignal, Node, PageRequest } from "../../../src/core/contract/system";
import { coverageOf } from "../../../src/core/coverage";
import { Failure, type FailureCode } from "../../../src/core/failure";
import { count, expiry, type Text, verbatim } from "../../../src/core/text";
import { MIN_PAUSE_MS } from "../../../src/observer/live/follower";
import type { Sessions } from "../../../src/observer/sessions";
import { BADGE_MS, Badges } from "../../../src/vscode/tree/badges";
import { Branch } from "../../../src/vscode/tree/branch";
import { LiveRows } from "../../../src/vscode/tree/live-rows";
import { type ConnectionRow, type Row, rowId } from "../../../src/vscode/tree/rows";
import { ManualClock } from "../../support/manual-clock";

const TOP = root("p", "fake");
const MINUTE = 60_000;
const top: ConnectionRow = {
  type: "connection",
  connection: { profile: { id: "p", name: "P", access: "observe" }, name: "fake", system: "fake", values: {} },
};
const nameOf = (row: Row) =>
  row.type === "node" ? row.node.label : row.type === "note" ? `(${row.note.kind})` : "top";
const fail = (code: FailureCode) => new Failure({ code, what: verbatim(code) });

/** A server in the time of a manual clock, with pages of at most three rows. The real ones have tests of their probes. */
class Server {
  readonly items = new Map<string, Text>();
  readonly requests: string[] = [];
  revision = 0;
  signal?: LevelSignal;
  listedAt?: number;
  failure?: Failure;
  listingFailure?: Failure;
  listingMs = 0;

  constructor(private readonly clock: ManualClock) {}

  set(name: string, detail?: Text) {
    if (detail) this.items.set(name, detail);
    else this.items.delete(name);
    this.revision++;
  }

  state = (): ConnectionState =>
    this.failure ? { state: "failed", failure: this.failure } : { state: "connected", latency: 0 };

  async probe() {
    this.requests.push("probe");
    if (this.failure) throw this.failure;
    return [this.signal ?? { revision: `${this.revision}` }];
  }

  async children(_: Address, { cursor = "", limit }: PageRequest) {
    this.requests.push("list");
    if (this.listingFailure) throw this.listingFailure;
    const names = [...this.items.keys()].sort().filter((name) => name > cursor);
    const nodes = names.slice(0, Math.min(limit, 3)).flatMap((name) => this.toNode(name) ?? []);
    if (this.listingMs) await new Promise<void>((resolve) => this.clock.after(this.listingMs, resolve));
    const next = names.length > nodes.length ? nodes.at(-1)?.label : undefined;
    return { nodes, next, listedAt: this.listedAt, coverage: coverageOf(nodes.length) };
  }

  find = async ({ path }: Address) => this.toNode(`${path[0]}`);

  toNode(label: string): Node | undefined {
    const part = this.items.get(label);
    const look = { kind: "fake.item", icon: "", expandable: true, readable: !label.endsWith(":") };
    return part && { ...look, address: child(TOP, label), label, detail: [part] };
  }
}

async function openTree(names: string, mayFollow = true) {
  const clock = new ManualClock();
  const server = new Server(clock);
  for (const name of names) server.set(name, count(1));
  const sessions = server as unknown as Sessions;
  const view = { isVisible: true, selected: "", age: undefined as number | undefined, repainted: [] as string[] };
  const branch = new Branch(
    top,
    {
      sessions,
      filter: () => undefined,
      pageSize: () => 3,
      isFollowed: () => mayFollow,
      isInUse: ({ node }) => node.label === view.selected,
      visible: () => view.isVisible,
      changed: () => {},
    },
    clock,
  );
  const badges = new Badges(clock);
  const live = new LiveRows({
    clock,
    sessions,
    badges,
    listBranches: () => (view.isVisible ? [branch] : []),
    isOff: () => !mayFollow,
    mayFollow: () => mayFollow,
    repaint: (rows) => view.repainted.push(...rows.map(nameOf)),
    showAge: (stale) => Object.assign(view, { age: stale[0]?.age }),
  });
  const show = (isVisible: boolean) => {
    view.isVisible = isVisible;
    live.setShown(isVisible ? [top] : []);
  };
  await branch.rows();
  show(true);
  await clock.pass(MIN_PAUSE_MS);
  server.requests.length = 0;
  /** The rows with their badges, after some time. */
  const rowsAfter = async (ms = 10_000) => {
    await clock.pass(ms);
    const signs = { added: "+", changed: "~", none: "" };
    return branch.level
      .rows()
      .map((row) => nameOf(row) + signs[badges.get(rowId(row)) ?? "none"])
      .join(" ");
  };
  return { clock, server, view, branch, live, show, rowsAfter };
}

describe("a tree that follows its server", () => {
  it("neither lists nor repaints while the revision stays", async () => {
    const { server, view, rowsAfter } = await openTree("ab");
    assert.equal(await rowsAfter(MINUTE), "a b");
    assert.deepEqual([server.requests, view.repainted, view.age], [Array(15).fill("probe"), [], undefined]);
  });

  it("repaints only a changed row, and the parent for a new or deleted one", async () => {
    const { server, view, rowsAfter } = await openTree("ab");
    server.set("b", count(2));
    assert.deepEqual([await rowsAfter(), view.repainted.splice(0)], ["a b~", ["b"]]);
    assert.deepEqual([await rowsAfter(BADGE_MS), view.repainted], ["a b", []]);
    server.set("a");
    server.set("c", count(1));
    assert.deepEqual([await rowsAfter(), view.repainted], ["b c+", ["top"]]);
  });

  it("takes the badge from a topic that keeps changing, until it was quiet", async () => {
    const { server, view, rowsAfter } = await openTree("a");
    const seen: string[] = [];
    for (const [index, pause] of [0, 0, 0, 0, MINUTE].entries()) {
      await rowsAfter(pause);
      server.set("a", count(index + 2));
      seen.push(await rowsAfter());
    }
    assert.deepEqual([seen, view.repainted.length], [["a~", "a~", "a", "a", "a~"], 5]);
  });

  it("gives no badge to a folder that appears or changes", async () => {
    const { server, rowsAfter } = await openTree("a");
    server.set("lock:", count(1));
    assert.equal(await rowsAfter(), "a lock:");
    server.set("lock:", count(2));
    assert.equal(await rowsAfter(), "a lock:");
  });

  it("sends nothing while it is hidden, and catches up at once", async () => {
    const { server, clock, show, rowsAfter } = await openTree("a");
    show(false);
    server.set("b", count(1));
    assert.deepEqual([await rowsAfter(MINUTE), server.requests, clock.pending], ["a", [], []]);
    show(true);
    assert.equal(await rowsAfter(0), "a b+");
  });

  it("removes an expired row that the revision does not show, and keeps a renewed one", async () => {
    const { server, clock, view, rowsAfter } = await openTree("");
    const end = clock.now() + MINUTE;
    for (const name of "ab") server.set(name, expiry(end));
    await rowsAfter(30_000);
    server.set("a", expiry(end + 40));
    assert.deepEqual([await rowsAfter(30_000 - 1), view.repainted], ["a b", ["top"]]);
    server.items.delete("a");
    server.items.set("b", expiry(end + MINUTE));
    assert.equal(await rowsAfter(), "b~");
  });

  it("keeps the loaded rows, and does not call a row from the next page new", async () => {
    const { server, branch, rowsAfter } = await openTree("cdefghijklmnopqrstuvw");
    await branch.loadMore();
    server.set("d");
    assert.equal(await rowsAfter(), "c e f g h i (more)");
    for (const name of "ab") server.set(name, count(1));
    assert.equal(await rowsAfter(), "a+ b+ c e f g h i (more)");
    server.set("i");
    assert.equal(await rowsAfter(MINUTE), "a b c e f g h j (more)");
    for (const name of "0123456") server.set(name, count(1));
    assert.equal(await rowsAfter(MINUTE), "0 1 2 3 4 5 6 a b c e f (more)");
  });

  it("keeps a selected row that new ones displace from the first page, until it is deleted", async () => {
    const { server, view, rowsAfter } = await openTree("cdef");
    view.selected = "e";
    for (const name of "ab") server.set(name, count(1));
    assert.equal(await rowsAfter(), "a+ b+ c e (more)");
    server.set("e");
    assert.equal(await rowsAfter(MINUTE), "a b c (more)");
  });

  it("follows a row that was found by name", async () => {
    const { server, branch, rowsAfter } = await openTree("abcz");
    branch.pin(server.toNode("z") ?? assert.fail());
    server.set("z", count(2));
    assert.equal(await rowsAfter(), "z~ a b c (more)");
    server.set("z");
    assert.equal(await rowsAfter(), "a b c");
  });

  it("discards a poll that the user's refresh has overtaken", async () => {
    const { server, branch, rowsAfter } = await openTree("a");
    server.set("b", count(1));
    server.listingMs = 1_000;
    await rowsAfter(MIN_PAUSE_MS);
    server.set("b");
    server.listingMs = 0;
    branch.expire(true);
    await branch.rows();
    assert.equal(await rowsAfter(1_000), "a");
  });

  for (const [reason, prepare] of Object.entries<(server: Server, now: number) => unknown>({
    "has no signal": (server) => Object.assign(server, { signal: "never" }),
    "has old names": (server, now) => Object.assign(server, { signal: "list", listedAt: now }),
  }))
    it(`says the age of a level that ${reason}`, async () => {
      const { server, clock, branch, rowsAfter } = await openTree("a");
      prepare(server, clock.now());
      assert.equal(await rowsAfter(7.5 * MINUTE), "(stale) a");
      assert.deepEqual(branch.level.rows()[0], { type: "note", parent: top, note: { kind: "stale", age: 7 * MINUTE } });
      server.listedAt = undefined;
      branch.expire(true);
      assert.deepEqual((await branch.rows()).map(nameOf), ["a"]);
    });

  it("rarely repeats a slow listing, and says its age", async () => {
    const { server, rowsAfter } = await openTree("a");
    Object.assign(server, { signal: "list", listingMs: 5_000 });
    assert.equal(await rowsAfter(2 * MINUTE), "(stale) a");
    assert.equal(server.requests.filter((one) => one === "list").length, 2);
  });

  it("backs off from a server that is down, shows the age, and recovers", async () => {
    const { server, view, rowsAfter } = await openTree("a");
    server.failure = fail("refused");
    assert.deepEqual([await rowsAfter(2.5 * MINUTE), view.age], ["(stale) a", undefined]);
    assert.ok(server.requests.length <= 7, `${server.requests}`);
    server.failure = undefined;
    server.set("a");
    assert.deepEqual([await rowsAfter(30_000), view.age], ["(empty)", undefined]);
  });

  it("does not repeat a rejected login", async () => {
    const { server, show, rowsAfter } = await openTree("a");
    server.failure = fail("authentication");
    show(true);
    await rowsAfter(MINUTE);
    assert.deepEqual(server.requests, []);
  });

  it("shows why a listing fails, until it works again", async () => {
    const { server, rowsAfter } = await openTree("a");
    server.listingFailure = fail("denied");
    server.revision++;
    assert.equal(await rowsAfter(), "a (failure)");
    server.listingFailure = undefined;
    assert.equal(await rowsAfter(MINUTE), "a");
  });

  it("lets a tooltip delay the repaint that closes it, but not for ever", async () => {
    const { server, branch, live, view, clock } = await openTree("a");
    server.set("b", count(1));
    const repaints: number[] = [];
    for (let second = 0; second < 10; second++) {
      live.setTooltip(branch.level.rows()[0]);
      await clock.pass(1_000);
      repaints.push(view.repainted.length);
    }
    assert.deepEqual([repaints[5], repaints[9]], [0, 1]);
  });

  it("delays a new row that could move the one under the pointer, also in another connection", async () => {
    const { server, live, view, clock } = await openTree("a");
    server.set("b", count(1));
    live.setTooltip({ ...top });
    await clock.pass(4_900);
    assert.equal(view.repainted.length, 0);
    await clock.pass(100);
    assert.equal(view.repainted.length, 1);
  });
});

describe("a tree that does not follow its server", () => {
  it("sends nothing, and has its age in the title", async () => {
    const { server, view, rowsAfter } = await openTree("a", false);
    assert.deepEqual([await rowsAfter(7 * MINUTE), server.requests, view.age], ["a", [], 7 * MINUTE]);
  });

  it("is updated once for a comparison, when it is visible", async () => {
    const { server, live, show, rowsAfter } = await openTree("a", false);
    server.set("b", count(1));
    live.setOutdated(top);
    show(false);
    assert.equal(await rowsAfter(), "a");
    show(true);
    assert.equal(await rowsAfter(0), "a b+");
    await rowsAfter(MINUTE);
    assert.deepEqual(server.requests, ["probe", "list"]);
  });

  it("updates the rows that count an edited item", async () => {
    const { server, branch, live, rowsAfter } = await openTree("ab", false);
    for (const name of "ab") server.set(name, count(2));
    await live.updateAbove(branch.level.rows(), [child(TOP, "b", "0", "17")]);
    assert.equal(await rowsAfter(0), "a b~");
  });
});

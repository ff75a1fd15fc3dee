// @needs own:redis

import assert from "node:assert/strict";
import type { Session } from "../../../../src/core/contract/system";
import { isComplete } from "../../../../src/core/coverage";
import { eventually } from "../../../support/eventually";
import { facts, NEVER, type SessionOptions, say } from "../../../support/session";
import { searchAll } from "../../kit/search/search-all";
import { firstPageOf } from "../entries/read-entries";
import { allRows, below, database, details, firstPage, keyAt, opened, ROOT, rowsOf } from "../opened";
import { type OwnServer, ownServer, writer } from "../own-server";
import { analyze } from "../restricted/views";
import {
  assertOnlyTopology,
  callsDuring,
  cli,
  fromReplica,
  load,
  namedIn,
  nameOf,
  PATIENT,
  QUICK,
  ReplicationLink,
  replicaOf,
  serving,
  signal,
  stopAll,
  synced,
} from "./replicated";

const KEYS = 30_000;
const INTERRUPTED = { code: "unavailable", message: /no other node can continue its scan/ };

describe("replicas that fail", () => {
  let primary: OwnServer;
  let first: OwnServer;
  let second: OwnServer;
  let link: ReplicationLink;
  let session: Session;
  let losses: unknown[] = [];

  before(async () => {
    primary = await ownServer(QUICK, "primary");
    link = await new ReplicationLink(primary.port).start();
    [first, second] = await Promise.all([replicaOf(link.port), replicaOf(primary.port)]);
    const client = writer(primary);
    const writes = client.pipeline().set("greeting", "hello");
    for (let n = 0; n < KEYS; n++) writes.set(`user:${n}`, n);
    for (let n = 0; n < 3_000; n++) writes.sadd("set", `member ${n}`).rpush("list", n);
    await writes.exec();
    client.disconnect();
  });

  async function open(options: SessionOptions = {}): Promise<void> {
    await synced(primary, first, second);
    losses = [];
    const lost = (reason: unknown) => losses.push(reason);
    session = await opened({ url: primary.url, readFrom: "replica" }, { ...PATIENT, lost, ...options });
    await serving(session, 2);
  }

  afterEach(async () => {
    await session.close();
    for (const replica of [first, second]) await signal(replica, "SIGCONT").then(replica.start);
    assert.deepEqual(losses, [], "the session outlives its replicas");
  });

  after(async () => {
    link?.stop();
    await stopAll([primary, first, second]);
  });

  const labels = async (): Promise<string[]> => {
    const all = new Set<string>();
    for (let n = 0; n < 6; n++) all.add((await load(session, "greeting")).label);
    return [...all];
  };
  const comesBack = (replica: OwnServer) =>
    eventually("the replica", labels, (all) => all.includes(fromReplica(replica)));
  const otherThan = (replica: OwnServer) => (replica === first ? second : first);

  it("are skipped while they are dead, and used again afterwards", async () => {
    await open();
    await signal(first, "SIGKILL");
    assert.deepEqual(await labels(), [fromReplica(second)]);
    await first.start();
    await comesBack(first);
  });

  it("cost one timeout if they are frozen, and none while they are checked again", async () => {
    let timeout = PATIENT.timeout;
    const log: string[] = [];
    await open({ timeout: () => timeout, log: (line) => log.push(line) });
    await signal(first, "SIGSTOP");
    timeout = 3_000;
    await eventually("the timeout", labels, () => log.includes(`replica ${nameOf(first)} is skipped: timeout`));
    // From now on, a read that waited for the frozen replica would outlast the test.
    timeout = 3_600_000;
    log.length = 0;
    await eventually("another check", labels, () => log.some((line) => line.startsWith(`connect to ${nameOf(first)}`)));
    await comesBack(second);
    assert.deepEqual(await labels(), [fromReplica(second)]);
    await signal(first, "SIGCONT");
    await comesBack(first);
  });

  it("are skipped while they are not linked to the primary", async () => {
    await open();
    link.cutReplica();
    try {
      await serving(session, 1);
      assert.match(facts(await session.check(NEVER))[`Replica ${nameOf(first)}`] ?? "", /is not linked/);
      assert.deepEqual(await labels(), [fromReplica(second)]);
    } finally {
      link.stop();
      await link.start();
    }
    await comesBack(first);
  });

  it("are skipped while they load their data", async () => {
    await open();
    await cli(second, "CONFIG", "SET", "key-load-delay", "20000");
    await cli(second, "CONFIG", "SET", "loading-process-events-interval-bytes", "1024");
    // As a primary it gets a history of its own, so that it needs a full sync afterwards.
    await cli(second, "REPLICAOF", "NO", "ONE");
    await cli(second, "REPLICAOF", "127.0.0.1", `${primary.port}`);
    await eventually(
      "loading",
      () => cli(second, "PING"),
      (reply) => reply.startsWith("LOADING"),
    );
    assert.deepEqual(await labels(), [fromReplica(first)]);
    await signal(second, "SIGKILL");
  });

  it("make the tree start its scan over on another replica, so that no key is missing", async () => {
    await open({ settings: { scanLimit: 10_000 } });
    const parent = below(0, "user:");
    let page = await session.children(parent, { limit: 1 }, NEVER);
    while (page.coverage.gaps[0]?.state === "scanning")
      page = await session.children(parent, { limit: 1, resume: true }, NEVER);
    assert.equal(page.coverage.gaps[0]?.state, "resume");
    await signal(namedIn(facts(await session.describe(parent, NEVER)).Source ?? "", [first, second]), "SIGKILL");
    const [calls] = await callsDuring([primary], async () => {
      page = await firstPage(session, parent);
    });
    assert.ok(isComplete(page.coverage));
    assert.equal(details(page.parent), "replica · 30,000 keys");
    assertOnlyTopology(calls);
  });

  it("end the scan of a set, also if they are back after a restart; a list continues elsewhere", async () => {
    await open();
    const [table, document, list] = [
      await firstPageOf(session, "set"),
      await load(session, "set"),
      await load(session, "list"),
    ];
    const scanned = namedIn(document.label, [first, second]);
    assert.equal(say(table.origin?.label), document.label);
    const assertInterrupted = async () => {
      await assert.rejects(firstPageOf(session, "set", { cursor: table.cursor }), INTERRUPTED);
      await assert.rejects(load(session, "set", document.next), INTERRUPTED);
    };
    await signal(scanned, "SIGKILL");
    await assertInterrupted();
    await scanned.start();
    await serving(session, 2);
    await assertInterrupted();
    await signal(namedIn(list.label, [otherThan(scanned)]), "SIGKILL");
    assert.equal(JSON.parse((await load(session, "list", list.next)).text)[0], "1000");
    await assert.rejects(load(session, "set", "1234@1000"), INTERRUPTED);
  });

  it("continue a scan after the connection alone was lost", async () => {
    await open();
    const { next, label } = await load(session, "set");
    await cli(namedIn(label, [first, second]), "CLIENT", "KILL", "TYPE", "normal");
    await eventually(
      "the next part",
      () => load(session, "set", next),
      (part) => part.label === label,
    );
  });

  it("end an analysis, whose totals would be wrong after a second start", async () => {
    await open();
    const measure = (cursor?: string) => (session.usage ?? assert.fail()).measure(database(0), cursor, NEVER);
    // The first step then runs out of time before it has scanned all keys.
    for (const replica of [first, second]) await cli(replica, "CLIENT", "PAUSE", "3000");
    const { cursor, origin } = await measure();
    assert.ok(cursor);
    await signal(namedIn(say(origin?.label), [first, second]), "SIGKILL");
    await assert.rejects(measure(cursor), INTERRUPTED);
  });

  it("leave single keys to the primary, with a label, but no scan", async () => {
    await open();
    for (const replica of [first, second]) await signal(replica, "SIGKILL");
    assert.deepEqual(await labels(), ["From the primary: no replica is available"]);
    assert.match(details(await session.find(keyAt(0, "greeting"), NEVER)), /^primary · /);
    assert.deepEqual(rowsOf(await allRows(session, ROOT)), ["db0: primary · 30,003 keys"]);
    const refused = { code: "unavailable", message: /^No replica of .* is available, .* set “readFrom” to “primary”/ };
    const [calls] = await callsDuring([primary], async () => {
      await assert.rejects(firstPage(session, database(0)), refused);
      await assert.rejects(searchAll(session.search, database(0), { text: "hello" }), refused);
      await assert.rejects(analyze(session, database(0)), refused);
      assert.ok(await session.find(below(0, "user:"), NEVER), "“Go to Key…” needs the rows above its key");
    });
    assertOnlyTopology(calls);
    await second.start();
    await eventually(
      "the tree",
      () => firstPage(session, database(0)),
      ({ nodes }) => nodes.length === 4,
    );
  });
});

// @needs own:redis kafka hdfs

import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fillCheckout } from "../../dev/demo/checkout-data";
import { CHECKOUT_PLACES, runCheckout, writeCheckout } from "../../dev/demo/checkout-workspace";
import { localProfile } from "../../dev/demo/local-profile";
import { LIBS } from "../../dev/servers/folders";
import { freePort } from "../../dev/servers/process";
import { startRedis, stopRedis } from "../../dev/servers/redis";
import { type Servers, servers } from "../../dev/servers/shared";
import { child, root } from "../../src/core/address";
import { CurrentMark } from "../../src/features/changes/runs/current-mark";
import { takeMark } from "../../src/observer/changes/take-mark";
import { createObserver } from "../../src/observer/observer";
import { openObserver, type StandaloneObserver } from "../../src/standalone";
import { testHost } from "../observer/test-host";
import { type McpSession, parseAnswer, pickLines, startMcp } from "../support/mcp";

/** The corrections that the service's README gives. */
const CORRECTIONS: readonly (readonly [string, string])[] = [
  ["`chekout:", "`checkout:"],
  ['customer: "guest" }))', 'customer: "guest" }), "EX", HOUR)'],
  ["product, quantity, card", "product, quantity = 1, card"],
  ['return publishResult(order, "DECLINED")', 'return publishResult(order, "DECLINED").finally(() => redis.del(lock))'],
  ['if (order.shipping === "express") await publishResult(order, "PAID");', ""],
];

describe("the example service of npm start", () => {
  let shop: Servers;
  let workspace: string;
  let observer: StandaloneObserver;
  let mcp: McpSession;

  /** Does what F5 does. */
  async function runAndCompare() {
    await fillCheckout(shop);
    const { id } = await observer.api.mark("cluster://local", { allowTrace: true });
    await runCheckout(workspace);
    return observer.api.changes(id);
  }

  /** The lines of a tool's first answer. */
  const ask = async (tool: string, input: Record<string, unknown>) =>
    parseAnswer(await mcp.call(tool, input)).data.split("\n");

  before(async () => {
    workspace = mkdtempSync(join(tmpdir(), "co-checkout-"));
    const { kafka, hdfs } = servers();
    const redis = await startRedis({ libs: LIBS, dir: join(workspace, "redis"), port: await freePort() });
    shop = { redis, kafka, hdfs };
    writeCheckout(workspace, shop);
    const profile = { ...localProfile(shop), search: CHECKOUT_PLACES };
    observer = openObserver({ profiles: [profile], timeoutMs: 120_000 });
    mcp = await startMcp([{ ...profile, agents: true }]);
  });

  after(async () => {
    await observer?.close();
    await mcp?.close();
    await stopRedis(join(workspace, "redis"));
    rmSync(workspace, { recursive: true, force: true });
  });

  it("shows an agent its four bugs in four calls, also after the leftovers of a previous run", async () => {
    await fillCheckout(shop);
    await runCheckout(workspace);
    await fillCheckout(shop);
    const [connection] = pickLines<{ uri: string }>(await ask("list", {}), "connection");
    const address = connection?.uri.replace(/\/[^/]+$/, "");
    const [mark] = pickLines<{ id: string }>(await ask("mark", { address, allowTrace: true }), "result");
    await runCheckout(workspace);
    const lines = await ask("changes", { id: mark?.id });
    const findings = pickLines<{ rule: string; text: string; count: number; uris: string[] }>(lines, "finding");
    // Of 30 carts, 3 are express, 3 declined and 5 from guests. The 21st stalls 3 more, among them a declined one.
    assert.deepEqual(findings.map(({ rule, count }) => `${rule} ${count}`).sort(), [
      "duplicate-record 6",
      "lock-left 2",
      "similar-name 5",
      "unconsumed 4",
      "undecodable 1",
    ]);
    const find = (name: string) => findings.find(({ rule }) => rule === name);
    assert.match(find("similar-name")?.text ?? "", /chekout/);
    const record = await ask("read", { address: find("undecodable")?.uris[0] });
    assert.match(record.join("\n"), /^value .*NaN/m);
    assert.equal(mcp.countCalls(), 4);
  });

  it("has no finding once they are corrected", async () => {
    const file = join(workspace, "checkout", "service.js");
    const source = readFileSync(file, "utf8");
    writeFileSync(
      file,
      CORRECTIONS.reduce((text, [wrong, right]) => text.replace(wrong, right), source),
    );
    const { findings, total } = await runAndCompare();
    assert.deepEqual(findings, []);
    // An order, a result and a cached order for each cart, then the revenue and the receipts.
    assert.equal(total, 3 * 30 + 2);
  });

  it("has no duplicates if it was restarted under one mark, also after a refresh", async () => {
    const value = [{ name: "p", connections: [{ system: "kafka", brokers: servers().kafka.brokers }] }];
    const own = createObserver(
      testHost({ sources: (setting) => (setting === "profiles" ? [{ origin: "user", value }] : []) }),
    );
    const topic = child(root("p", "kafka"), "topics", "checkout.results");
    const current = new CurrentMark();
    const listRules = async (isRestarted?: boolean) =>
      (await current.compare({ isRestarted }))?.findings.map(({ rule }) => rule);
    try {
      await current.take((_, signal) => takeMark(own, [topic], { allowTrace: () => false }, signal));
      await runCheckout(workspace);
      await runCheckout(workspace);
      assert.deepEqual([await listRules(), await listRules(true), await listRules()], [["duplicate-record"], [], []]);
    } finally {
      await own.dispose();
    }
  });
});

// @needs own:cassandra? own:memcached own:mongodb? own:rabbitmq own:zookeeper @window:standalone

import assert from "node:assert/strict";
import { join } from "node:path";
import { Decimal128, MongoClient, ObjectId } from "mongodb";
import { installCommandLine } from "../../dev/demo/command-line";
import { cassandra, cassandraProblem } from "../../dev/servers/neighbours/cassandra";
import { memcached, stored, tellMemcached } from "../../dev/servers/neighbours/memcached";
import { mongodb, mongodbProblem } from "../../dev/servers/neighbours/mongodb";
import { type Neighbour, type OwnNeighbour, startOwn } from "../../dev/servers/neighbours/neighbour";
import { rabbitmq } from "../../dev/servers/neighbours/rabbitmq";
import { zookeeper } from "../../dev/servers/neighbours/zookeeper";
import { followPage, listPages } from "../dev/guide";
import { eventually } from "../support/eventually";
import { Broker } from "../systems/rabbitmq/broker";
import { assertAccessible } from "../workbench/accessibility";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow } from "../workbench/shared-window";
import { LagPanel } from "./lag-panel";
import { LocksPanel } from "./locks-panel";
import { SearchPanel } from "./search-panel";

// Systems beside Redis, Kafka and HDFS, with the example shop that `npm start -- --with` writes. Their features are those of the
// first three, so that one system for each is enough here.
const SHOWN: readonly Neighbour[] = [
  rabbitmq,
  memcached,
  zookeeper,
  ...(mongodbProblem() ? [] : [mongodb]),
  ...(cassandraProblem() ? [] : [cassandra]),
];

describe("other systems in the workbench", () => {
  const own = new Map<Neighbour, OwnNeighbour>();
  let workbench: SharedWorkbench;

  before(async () => {
    const connections = await Promise.all(
      SHOWN.map(async (neighbour) => {
        const server = await startOwn(neighbour);
        own.set(neighbour, server);
        await neighbour.fill(server);
        await neighbour.live?.(server);
        return { system: neighbour.id, ...neighbour.connection(server.port) };
      }),
    );
    const office = {
      name: "office",
      access: "edit",
      connections: connections.filter(({ system }) => system === "rabbitmq"),
    };
    const settings = { "clusterObserver.profiles": [{ name: "shop", color: "green", connections }, office] };
    workbench = await useSharedWindow({ settings });
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    await Promise.all([...own.values()].map((server) => server.stop()));
  });

  const showsHeader = (line: RegExp) =>
    eventually(
      "the line above the document",
      async () =>
        (
          await workbench.page
            .locator(".codelens-decoration:visible a, .codelens-decoration:visible span")
            .allInnerTexts()
        )
          .join("")
          .replace(/\s+/g, " "),
      (shown) => line.test(shown),
    );

  it("have a view each, whose rows open as documents", async () => {
    const keys = await workbench.view("Memcached", { alone: true });
    await keys.expand("shop", "shop:", "product:");
    await workbench.openDocument(keys, ["shop", "shop:", "product:", "P-1002"], "shop:product:P-1002");
    assert.match(await workbench.editorText("龙井茶"), /"id":\s?"P-1002"/);
    await showsHeader(/TTL.* · \d+ B.*Edit….*Set TTL….*Delete…/);
    const znodes = await workbench.view("ZooKeeper", { alone: true });
    await znodes.expand("shop", "shop", "config");
    await znodes.find(["shop", "shop", "config", "区域"]);
    await (await znodes.row("shop", "shop", "config", "payment")).click();
    await showsHeader(/^64 B · version 0 · modified .*Edit….*Delete…/);
  });

  it("show a document of MongoDB with every digit", async function () {
    if (!SHOWN.includes(mongodb)) this.skip(); // no mongod, and no conda to install one
    const view = await workbench.view("MongoDB", { alone: true });
    await view.expand("shop", "shop", "customers");
    await (await view.row("shop", "shop", "customers", "C-2001")).click();
    await workbench.editorText("9007199254740993");
    await showsHeader(/^shop\.customers · \d+ B · \d+ fields.*Delete…/);
    await workbench.picture("mongodb");
  });

  it("open a collection as a table that takes queries, and that the server sorts", async function () {
    if (!SHOWN.includes(mongodb)) this.skip(); // no mongod, and no conda to install one
    const client = await MongoClient.connect(`mongodb://127.0.0.1:${own.get(mongodb)?.port}`, {
      serverSelectionTimeoutMS: 600_000,
    });
    const visits = Array.from({ length: 1_000 }, (_, n) => ({
      _id: n + 1,
      n,
      fee: new Decimal128(`${(n + 500) % 1_000}.50`),
      at: new Date(0),
      owner: ["7", new ObjectId("65f1c0de0000000000000001")][n] ?? 7,
    }));
    await client
      .db("shop")
      .collection<{ _id: number }>("audits")
      .insertMany(visits)
      .finally(() => client.close());
    const view = await workbench.view("MongoDB", { alone: true });
    await view.expand("shop", "shop");
    await view.menu(["shop", "shop"], "Refresh");
    await (await view.row("shop", "shop", "audits")).click();
    const panel = new SearchPanel(workbench);
    const beginsWith = (cells: string) => panel.has(cells, ([first]) => first?.slice(1, 4).join() === cells);
    await beginsWith("999,499.50,1970-01-01T00:00:00.000Z");
    await panel.search("{ n: { $gte: 100 } }");
    await panel.frame.getByText("900 documents match · No index used").waitFor();
    await panel.frame.locator("th .sort", { hasText: "fee" }).click();
    await beginsWith("499,999.50,1970-01-01T00:00:00.000Z");
    await assertAccessible(panel.frame);
    await workbench.picture("collection");
    await panel.search("{}.sort({ n: 1 })");
    await beginsWith("0,500.50,1970-01-01T00:00:00.000Z");
    await panel.has(
      "quotes only around a text among numbers",
      (rows) => `${rows.slice(0, 3).map((row) => row[4])}` === '"7",65f1c0de0000000000000001,7',
    );
    await panel.search("{ n: { $gtt: 100 } }");
    await panel.frame.getByText("unknown operator: $gtt").waitFor();
    await panel.has("no rows", ({ length }) => length === 0);
    await panel.frame.getByRole("tab", { name: /^Indexes/ }).click();
    await panel.has("the index", ([first]) => first?.[0] === "_id_");
  });

  it("show a row of Cassandra with its blob decoded", async function () {
    if (!SHOWN.includes(cassandra)) this.skip(); // Cassandra itself does not run on this Java.
    const view = await workbench.view("Cassandra", { alone: true });
    await view.expand("shop", "shop", "products");
    await (await view.row("shop", "shop", "products", "P-1002")).click();
    await workbench.editorText('"weight"');
    await showsHeader(/^shop\.products · \d+ columns/);
    await workbench.picture("cassandra");
  });

  it("open a table of Cassandra as a page that runs a SELECT", async function () {
    if (!SHOWN.includes(cassandra)) this.skip(); // Cassandra itself does not run on this Java.
    const view = await workbench.view("Cassandra", { alone: true });
    await view.expand("shop", "shop");
    await (await view.row("shop", "shop", "leases")).click();
    const panel = new SearchPanel(workbench);
    await panel.has("a cell for each column", (rows) => rows.some((cells) => cells.includes("worker-2")));
    const box = panel.frame.getByRole("textbox", { name: /SELECT/ });
    await box.fill("SELECT count(*) FROM leases;");
    await box.press("Enter");
    await panel.has("the count", (rows) => rows.flat().join("") === "2");
    await panel.frame.getByRole("tab", { name: "Definition" }).click();
    await panel.frame.getByText("CREATE TABLE shop.leases").waitFor();
  });

  it("show queues in Consumer Lag, the worst first", async () => {
    const queues = await workbench.view("RabbitMQ", { alone: true });
    await queues.menu("shop", "Consumer Lag");
    const panel = new LagPanel(workbench);
    await panel.has("payments.failed", "Dead letters");
    assert.match((await panel.rows())[0]?.verdict ?? "", /^(Stopped|Dead letters)$/);
    await panel.open("payments.failed");
    await panel.details
      .locator(".cause")
      .getByText(/dead letters from payments/)
      .waitFor();
    await workbench.picture("queues");
  });

  it("lead from the table of queues to dead letters, send some back, and publish a draft", async () => {
    const broker = new Broker(() => own.get(rabbitmq) ?? assert.fail());
    const route = { "x-dead-letter-exchange": "", "x-dead-letter-routing-key": "invoices.dlq" };
    await broker.put("queues/%2F/invoices", { durable: true, arguments: route });
    await broker.put("queues/%2F/invoices.dlq", { durable: true });
    await broker.fill("invoices", 3);
    await broker.reject("invoices", 3, "invoices.dlq");
    await workbench.runCommand("View: Close All Editors");
    const view = await workbench.view("RabbitMQ", { alone: true });
    await view.expand("office", "/");
    await (await view.row("office", "/", "Queues")).click();
    const frame = workbench.panelFrame();
    await frame.getByText("3 dead letters from invoices").waitFor();
    await assertAccessible(frame);

    await workbench.runCommand("View: Close All Editors");
    await view.expand("office", "/", "Queues");
    await (await view.row("office", "/", "Queues", "invoices.dlq")).click();
    await frame.getByRole("button", { name: "Peek Messages…" }).click();
    await workbench.quickInput.asks("Peek Messages: Messages");
    await workbench.quickInput.answer("10");
    await workbench.dialog("Peek");
    await frame.getByText("rejected", { exact: true }).first().click();
    await frame.getByText("A consumer of invoices rejected it.").waitFor();
    await assertAccessible(frame);
    await workbench.picture("dead-letters");

    await frame.getByRole("button", { name: "Send Back…" }).click();
    await workbench.quickInput.asks("Send Dead Letters Back: Messages");
    await workbench.quickInput.answer("2");
    await workbench.dialog("Send Back");
    await frame.getByRole("button", { name: "Peek Messages…" }).waitFor();
    assert.deepEqual(await broker.drainNumbers("invoices"), [0, 1]);

    await view.menu(["office", "/", "Queues", "invoices"], "Publish Message…");
    await workbench.editorText('"payload"');
    await workbench.runCommand("Cluster Observer: Send This Draft…");
    await workbench.dialog("Publish");
    await eventually(
      "the message",
      () => broker.drain("invoices"),
      ([one]) => `${one?.content}` === "{}",
    );
    await workbench.runCommand("Notifications: Clear All Notifications");
  });

  it("show locks of Curator in Lock Status, with who waits", async () => {
    const znodes = await workbench.view("ZooKeeper", { alone: true });
    await znodes.menu("shop", "Lock Status");
    const panel = new LocksPanel(workbench);
    await panel.shows("the elected leader", (rows) => rows.some(({ lock }) => lock === "/shop/leader"));
    await panel.open("/shop/leader");
    await panel.says(/orders-\d/);
    await panel.says(/Timeline.*waits/);
    await workbench.picture("znode-locks");
  });

  it("show a lease of Cassandra with its holder and time to live", async function () {
    if (!SHOWN.includes(cassandra)) this.skip(); // Cassandra itself does not run on this Java.
    await (await workbench.view("Cassandra", { alone: true })).menu("shop", "Lock Status");
    const panel = new LocksPanel(workbench);
    await panel.open("shop.leases/nightly-report");
    await panel.says(/(expires in|blocks others for) (23 h|1 d).*worker-2/s);
    await workbench.picture("lease-locks");
  });

  // This is the last test in the window, because live trees can move the target of a click.
  it("say that a value has changed, and read it by themselves only where its trace is allowed", async () => {
    const port = own.get(memcached)?.port ?? assert.fail();
    const write = (value: string) => tellMemcached(port, stored("shop:product:P-1001", value));
    await write("first");
    const keys = await workbench.view("Memcached", { alone: true });
    await keys.expand("shop", "shop:", "product:");
    await workbench.openDocument(keys, ["shop", "shop:", "product:", "P-1001"], "shop:product:P-1001");
    await workbench.editorText("first");
    await write("second");
    await showsHeader(/Changed on the server/);
    await workbench.editorText("first");
    await workbench.picture("value-changed");
    await workbench.followLens("Changed on the server", "second");
    await showsHeader(/^no TTL · 6 B/);

    const connections = [{ system: "memcached", ...memcached.connection(port), allowTrace: true }];
    await workbench.setUserSetting("clusterObserver.profiles", [{ name: "shop", connections }]);
    await workbench.page
      .locator('.editor-group-container.active .action-label[aria-label^="Refresh Document"]')
      .click();
    await workbench.page.locator(".statusbar-item", { hasText: "Live" }).waitFor();
    await write("the third");
    await workbench.editorText("the third");
    await showsHeader(/^no TTL · 9 B/);
  });

  // These need no window. They are here because this file has the example data of all five systems.
  for (const neighbour of SHOWN)
    for (const page of listPages(neighbour.id))
      it(`give the output that the manual shows in ${page}`, async () => {
        const server = own.get(neighbour);
        assert.ok(server);
        const cwd = join(server.dir, "terminal");
        await installCommandLine(cwd);
        await followPage(page, { [neighbour.id]: server.port }, { cwd, env: { PATH: process.env.PATH, HOME: cwd } });
      });
});

// @needs own:kafka @gate

import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { startKafka, stopKafka } from "../../../../dev/servers/kafka";
import { kafkaClient } from "../../../../dev/servers/kafka-client";
import { freePort } from "../../../../dev/servers/process";
import { findMapping } from "../../../../src/core/address-mapping";
import type { Session } from "../../../../src/core/contract/system";
import { warningLines } from "../../../../src/core/coverage";
import { createRenderer } from "../../../../src/core/text";
import { kafka } from "../../../../src/systems/kafka/system";
import { line, said, tested } from "../../../connections/connection-test/tested";
import { eventually } from "../../../support/eventually";
import { NEVER } from "../../../support/session";
import { listen } from "../fake-broker";
import { at, document, withSession } from "../opened";

const OPTIONS = { access: "edit", timeout: 120_000 } as const;

/** Two clusters with the same cluster ID, node IDs and topic names, as two containers of Apache's image have them. */
describe("brokers that advertise an address which means something else here", () => {
  const dirs: string[] = [];
  const allocate = async () => ({
    plain: `localhost:${await freePort()}`,
    /** advertises a port of the other cluster */
    crossed: `localhost:${await freePort()}`,
    /** advertises `closed` */
    forwarded: `localhost:${await freePort()}`,
    closed: `localhost:${await freePort()}`,
  });
  type Listeners = Awaited<ReturnType<typeof allocate>>;
  let single: Listeners;
  let first: Listeners;
  let second: Listeners;
  const portOf = (address: string) => Number(address.split(":")[1]);

  async function start(name: string, nodes: readonly (Listeners & { readonly other: string })[]): Promise<void> {
    const dir = mkdtempSync(join(tmpdir(), "kafka-advertised-"));
    dirs.push(dir);
    writeFileSync(join(dir, "cluster.id"), "5L6g3nShT-eMCtK--X86sw");
    const controllerPort = await freePort();
    const { brokers } = await startKafka({
      libs: ".local/lib",
      dir,
      port: await freePort(),
      controllerPort,
      nodes: nodes.length,
      propertiesOf(id) {
        const { plain, crossed, forwarded, closed, other } = nodes[id - 1] ?? assert.fail();
        const own: number = JSON.parse(readFileSync(join(dir, "ports.json"), "utf8"))[id - 1];
        const usual = `PLAINTEXT://localhost:${own},PLAIN://${plain}`;
        const controller = id === 1 ? `,CONTROLLER://localhost:${controllerPort}` : "";
        return {
          listeners: `${usual},CROSSED://${crossed},FORWARDED://${forwarded}${controller}`,
          "advertised.listeners": `${usual},CROSSED://${other},FORWARDED://${closed}`,
          "listener.security.protocol.map": ["PLAINTEXT", "PLAIN", "CROSSED", "FORWARDED", "CONTROLLER"]
            .map((listener) => `${listener}:PLAINTEXT`)
            .join(),
        };
      },
    });
    const client = kafkaClient(brokers);
    const [admin, producer] = [client.admin(), client.producer()];
    const replicaAssignment = nodes.map((_, partition) => ({ partition, replicas: [partition + 1] }));
    const topics = ["orders", "old-of-single", "old-of-pair"].map((topic) => ({ topic, replicaAssignment }));
    await admin.createTopics({ topics, waitForLeaders: false });
    await eventually(async () => void (await admin.fetchTopicOffsets("orders")));
    await producer.connect();
    await producer.send({ topic: "orders", messages: nodes.map((_, partition) => ({ partition, value: name })) });
    await Promise.all([admin.disconnect(), producer.disconnect()]);
  }

  before(async () => {
    [single, first, second] = [await allocate(), await allocate(), await allocate()];
    await start("single", [{ ...single, other: first.plain }]);
    await start("pair", [
      { ...first, other: single.forwarded },
      { ...second, other: single.plain },
    ]);
  });

  after(async () => {
    await Promise.all(dirs.map(stopKafka));
    for (const dir of dirs) rmSync(dir, { recursive: true, force: true });
  });

  const read = async (session: Session, partition: number) =>
    (await document(session, "topics", "orders", String(partition), "0")).json.value;

  async function hasTopic({ plain }: Listeners, topic: string): Promise<boolean> {
    const admin = kafkaClient([plain]).admin();
    return (await admin.listTopics().finally(() => admin.disconnect())).includes(topic);
  }

  async function edit(session: Session, kind: string, path: readonly string[], answers = {}) {
    const plan = await session.edits?.plan(kind, [at(...path)], answers, NEVER);
    const outcome = await plan?.apply(() => {}, NEVER);
    if (outcome?.failed[0]) throw outcome.failed[0];
  }

  it("reads the only broker at the profile's address", async () => {
    for (const address of [single.crossed, single.forwarded]) {
      assert.equal(await withSession({ brokers: [address] }, OPTIONS, (session) => read(session, 0)), "single");
      const steps = await tested(kafka, { brokers: [address] });
      assert.equal(steps.map(line).at(-1), "Other nodes: skipped");
    }
  });

  it("deletes the topic of the profile's cluster, and not its namesake", async () => {
    const hostMap = { [single.plain]: second.crossed };
    for (const [own, other, topic] of [
      [single, first, "old-of-single"],
      [first, single, "old-of-pair"],
    ] as const) {
      await withSession({ brokers: [own.crossed], hostMap }, OPTIONS, async (session) => {
        await session.children(at("topics"), { limit: 10 }, NEVER);
        await edit(session, "deleteTopic", ["topics", topic]);
      });
      assert.equal(await hasTopic(other, topic), true);
      await eventually(async () => assert.equal(await hasTopic(own, topic), false));
    }
  });

  it("reads one of several brokers at the profile's address, and offers a map for the other", async () => {
    for (const [address, announced, message] of [
      [first.crossed, single.plain, /broker 2 .* belongs to another cluster.*same cluster ID.*“hostMap”/],
      [first.forwarded, second.closed, /broker 2 .* refused the connection.*advertises this address/],
    ] as const) {
      await withSession({ brokers: [address] }, OPTIONS, async (session) => {
        const mapping = { field: "hostMap", entries: { [announced]: "" } };
        await assert.rejects(read(session, 1), { message, mapping });
        assert.equal(await read(session, 0), "pair");
        const lines = warningLines((await session.children(at("groups"), { limit: 5 }, NEVER)).coverage);
        assert.deepEqual(findMapping(...lines), mapping);
        assert.ok(
          lines.map(createRenderer("commandLine")).join().includes(`"hostMap": { "${announced}": "HOST:PORT" }`),
        );
      });
      const last = (await tested(kafka, { brokers: [address] })).at(-1);
      assert.deepEqual(last?.fixes, [{ field: "hostMap", suggestion: `${announced}=` }], said(last));
    }
  });

  it("produces no record in the other cluster", async () => {
    await withSession({ brokers: [second.crossed] }, OPTIONS, (session) =>
      assert.rejects(edit(session, "produce", ["topics", "orders", "0"], { value: "stray" }), {
        message: /belongs to another cluster/,
        unconfirmed: false,
      }),
    );
  });

  it("needs no map if the profile names every broker", async () => {
    await withSession({ brokers: [first.crossed, second.crossed] }, OPTIONS, async (session) => {
      assert.deepEqual([await read(session, 1), await read(session, 0)], ["pair", "pair"]);
    });
  });

  it("follows the user's map, but not into another cluster", async () => {
    const values = { brokers: [single.forwarded], hostMap: { [single.closed]: first.plain } };
    await withSession(values, OPTIONS, (session) => assert.rejects(read(session, 0), /belongs to another cluster/));
  });

  async function withBalancer(targets: readonly string[], use: (session: Session) => Promise<void>): Promise<void> {
    let sockets = 0;
    const balancer = await listen((socket) => {
      const upstream = connect(portOf(targets[sockets++ % targets.length] ?? ""), "localhost");
      upstream.on("error", () => socket.destroy());
      socket.on("close", () => upstream.destroy());
      socket.pipe(upstream).pipe(socket);
    });
    await withSession({ brokers: [`127.0.0.1:${balancer.port}`] }, OPTIONS, use).finally(balancer.close);
  }

  it("reads all brokers behind a load balancer at their own addresses", async () => {
    await withBalancer([first.plain, second.plain], async (session) => {
      assert.deepEqual([await read(session, 0), await read(session, 1)], ["pair", "pair"]);
    });
  });

  it("does not take a load balancer for the broker that it chose first", async () => {
    await withBalancer([first.forwarded, second.forwarded], (session) =>
      assert.rejects(read(session, 0), { code: "refused", message: /broker 1 .*“hostMap”/ }),
    );
  });
});

import assert from "node:assert/strict";
import type { OwnNeighbour } from "../../../dev/servers/neighbours/neighbour";
import { rabbitmqctl } from "../../../dev/servers/neighbours/rabbitmq";
import { callManagement } from "../../../dev/servers/neighbours/rabbitmq-shop";
import { child, formatAddress, parseAddress } from "../../../src/core/address";
import type { GroupSample } from "../../../src/core/contract/lag";
import type { SearchStep } from "../../../src/core/contract/search";
import { SentLog } from "../../../src/core/contract/sent";
import type { Session } from "../../../src/core/contract/system";
import { matcher } from "../../../src/core/names/matcher";
import { LagTracker } from "../../../src/features/lag/tracker";
import { compileFilter } from "../../../src/features/search/filter";
import { keepsTheContract } from "../../support/contract";
import { withCount } from "../../support/count";
import { facts, NEVER, say } from "../../support/session";
import { eventually } from "../../workbench/eventually";
import { connected } from "./connected";
import { allRows, document, opened, queueAt, rowText, TOP } from "./opened";

const ODD = [
  ".",
  "..",
  "~",
  " a",
  "a/b",
  "a%2Fb",
  "../../x",
  "x+y?&=#",
  "line\nbreak",
  "Éclair",
  "订单 支付",
  "(a)[b]{c}|^$\\",
  "'\"",
];

const definedQueue = (vhost: string) => (name: string) => ({
  name,
  vhost,
  durable: true,
  auto_delete: false,
  arguments: {},
});

/** The same tests for every version of the server, which has the example shop. */
export function browses(server: () => OwnNeighbour): void {
  let session: Session;
  const sent = new SentLog();
  const shop = child(TOP, "/");
  const ctl = (...args: readonly string[]) => rabbitmqctl(server().dir, ...args) as Promise<Record<string, unknown>[]>;

  before(async () => {
    const many = Array.from({ length: 45 }, (_, index) => `q-${index}`);
    await callManagement(server().port, "POST", "definitions", {
      vhosts: [{ name: "odd" }, { name: "many" }],
      permissions: ["odd", "many"].map((vhost) => ({ user: "guest", vhost, configure: ".*", write: ".*", read: ".*" })),
      queues: [...ODD.map(definedQueue("odd")), ...many.map(definedQueue("many"))],
    });
    session = await opened(server(), { sent });
    // The server counts new queues and their messages only after some seconds.
    const look = async () => (await session.lag?.sample({ describe: new Set() }, NEVER))?.groups ?? [];
    const isCounted = ({ id, phase, partitions: [only] }: GroupSample) =>
      phase !== "unknown" && (id !== "payments" || only?.lag === 55n);
    await eventually("the figures of all queues", look, (groups) => groups.every(isCounted));
  });

  after(() => session?.close());

  keepsTheContract(() => session, child(TOP, "odd"));
  keepsTheContract(() => session, child(TOP, "/", "exchanges"));

  it("follows a replaced exchange", async () => {
    const parents = [child(TOP, "many"), child(TOP, "many", "exchanges")];
    const poll = async () => {
      const levels = parents.map((parent) => ({ parent, limit: 500, nodes: [] }));
      assert.deepEqual(await session.probe?.(levels, NEVER), ["list", "list"]);
      const { nodes } = await session.children(
        child(TOP, "many", "exchanges"),
        { limit: 500, filter: "live-", isPoll: true },
        NEVER,
      );
      return nodes.map(({ label }) => label);
    };
    await connected(server(), (channel) => channel.assertExchange("live-old", "direct"), "many");
    assert.deepEqual(await poll(), ["live-old"]);
    await connected(server(), (channel) => channel.deleteExchange("live-old"), "many");
    await connected(server(), (channel) => channel.assertExchange("live-new", "direct"), "many");
    assert.deepEqual(await poll(), ["live-new"]);
    await connected(server(), (channel) => channel.deleteExchange("live-new"), "many");
  });

  it("follows a limited number of levels", async () => {
    const levels = Array.from({ length: 21 }, (_, n) => ({
      parent: child(shop, "exchanges", `x${n}`),
      limit: 500,
      nodes: [],
    }));
    assert.deepEqual((await session.probe?.(levels, NEVER))?.slice(19), ["list", "never"]);
  });

  it("shows the queues with the figures of rabbitmqctl", async () => {
    const listed = await ctl("list_queues", "name", "messages_ready", "consumers", "type");
    const expected = listed.map(({ name, messages_ready: ready, consumers, type }) => {
      const messages = type === "stream" ? `${ready} kept` : ready ? `${ready} ready` : "empty";
      const kind = type === "classic" ? "" : ` · ${type}`;
      return `${name}: ${messages} · ${consumers || "no"} consumer${consumers === 1 ? "" : "s"}${kind}`;
    });
    assert.ok(expected.includes("payments.failed: 5 ready · no consumers"), expected.join("\n"));
    const rows = await allRows(session, child(shop, "queues"));
    assert.deepEqual(rows.map(rowText).sort(), expected.sort());
  });

  it("raises no alarm for jobs that are held in a queue of Celery", async () => {
    const { port } = server();
    await callManagement(port, "PUT", "vhosts/held", {});
    await callManagement(port, "PUT", "permissions/held/guest", { configure: ".*", write: ".*", read: ".*" });
    const read = async () => {
      const sample = (await session.lag?.sample({ describe: new Set() }, NEVER)) ?? assert.fail();
      const judge = new LagTracker();
      await judge.add(sample, NEVER);
      const { groups } = await judge.snapshot(sample, [], NEVER);
      return groups.flatMap(
        ({
          sample: {
            phase,
            partitions: [only],
          },
          verdict,
        }) =>
          phase === "stable" && only?.topic.startsWith("held-") && only.queue?.unacknowledged
            ? `${only.topic} ${verdict.state}`
            : [],
      );
    };
    const verdicts = await connected(
      server(),
      async (channel) => {
        await channel.assertQueue("celery@host.celery.pidbox");
        await channel.assertExchange("held-tasks", "direct");
        for (const name of ["held-tasks", "held-other"]) {
          await channel.assertQueue(name);
          await channel.consume(name, () => {});
          channel.sendToQueue(name, Buffer.from("later"));
        }
        return eventually("the held messages", read, ({ length }) => length === 2);
      },
      "held",
    ).finally(() => callManagement(port, "DELETE", "vhosts/held"));
    assert.deepEqual(verdicts, ["held-other UNKNOWN", "held-tasks OK"]);
  });

  it("shows what is bound to what as rabbitmqctl does", async () => {
    const listed = await ctl("list_bindings", "source_name", "destination_name", "routing_key");
    const names = ["orders", "pictures"];
    const expected = listed
      .filter(({ source_name: source }) => names.includes(String(source)))
      .map((binding) => `${binding.source_name} ${binding.destination_name}: ${binding.routing_key}`);
    const rows = await Promise.all(
      names.map(async (name) => {
        const bindings = await allRows(session, child(shop, "exchanges", name));
        return bindings.map((row) => `${name} ${rowText(row)}`.replace("format: png, x-match: all", ""));
      }),
    );
    assert.deepEqual(rows.flat().sort(), expected.sort());
    assert.match(await document(session, child(shop, "exchanges", "pictures")), /"format": "png"/);
  });

  it("finds, describes and opens queues with any name", async () => {
    const rows = await allRows(session, child(TOP, "odd", "queues"), 3);
    const names = rows.map(({ label, name = label }) => name);
    // As the server sorts them: by their bytes.
    assert.deepEqual(
      names,
      [...ODD].sort((one, other) => Buffer.compare(Buffer.from(one), Buffer.from(other))),
    );
    for (const name of ODD) {
      const address = parseAddress(formatAddress(queueAt(name, "odd")));
      assert.ok(address);
      assert.ok(facts(await session.describe(address, NEVER)).Queue, name);
      if (/^\.+$/.test(name)) {
        // The API takes them for a part of the path: nothing must be asked in their place.
        await assert.rejects(document(session, address), { code: "unsupported" });
        continue;
      }
      assert.equal(JSON.parse(await document(session, address)).name, name);
    }
  });

  it("filters as all views do, at the server", async () => {
    for (const filter of [
      "A",
      "é",
      "*b",
      "?",
      "??",
      "a?b",
      "*支*",
      "..",
      "*a*b*",
      "(a)",
      "q",
      "X+Y?&=#",
      "*\\",
      "*/*",
    ]) {
      const rows = await allRows(session, child(TOP, "odd", "queues"), 500, filter);
      const found = rows.map(({ label, name = label }) => name);
      assert.deepEqual(found.sort(), ODD.filter(matcher(filter)).sort(), filter);
    }
  });

  it("goes on where a page has ended, also after queues before it were deleted or created", async () => {
    const list = child(TOP, "many", "queues");
    const first = await session.children(list, { limit: 20 }, NEVER);
    assert.deepEqual([first.nodes.length, first.left], [20, 25]);
    assert.equal(first.parent && rowText(first.parent), "Queues: 45");
    const names = (await allRows(session, list)).map(({ label }) => label);
    const change = (method: string, name: string, body?: object) =>
      callManagement(server().port, method, `queues/many/${name}`, body);
    for (const name of names.slice(0, 12)) await change("DELETE", name);
    const second = await session.children(list, { limit: 20, cursor: first.next }, NEVER);
    assert.equal(second.nodes[0]?.label, names[20]);
    for (let index = 0; index < 30; index++) await change("PUT", `a-${index}`, { durable: true });
    const third = await session.children(list, { limit: 20, cursor: second.next }, NEVER);
    assert.equal(third.nodes[0]?.label, names[20 + second.nodes.length]);
  });

  it("skips no queue if as many are created after a page as are deleted from it", async () => {
    const list = child(TOP, "many", "queues");
    const names = (await allRows(session, list)).map(({ label }) => label);
    const { next } = await session.children(list, { limit: 10 }, NEVER);
    await callManagement(server().port, "DELETE", `queues/many/${names[0]}`);
    await callManagement(server().port, "PUT", "queues/many/zz", { durable: true });
    const { nodes } = await session.children(list, { limit: 10, cursor: next }, NEVER);
    assert.deepEqual(
      nodes.map(({ label }) => label),
      names.slice(10, 20),
    );
  });

  it("goes on where so many queues were deleted that the next page no longer exists", async () => {
    const list = child(TOP, "many", "queues");
    const names = (await allRows(session, list)).map(({ label }) => label);
    const { next } = await session.children(list, { limit: names.length - 2 }, NEVER);
    for (const name of names.slice(0, 5)) await callManagement(server().port, "DELETE", `queues/many/${name}`);
    const { nodes } = await session.children(list, { limit: names.length - 2, cursor: next }, NEVER);
    assert.deepEqual(
      nodes.map(({ label }) => label),
      names.slice(-2),
    );
  });

  it("sorts the numbers in queue names for a tree, across pages", async () => {
    const list = child(TOP, "many", "queues");
    for (const name of ["shard10", "shard9", "shard100"])
      await callManagement(server().port, "PUT", `queues/many/${name}`, { durable: true });
    const request = { limit: 2, filter: "shard", shownIn: "sidebar" } as const;
    const first = await session.children(list, request, NEVER);
    const second = await session.children(list, { ...request, cursor: first.next }, NEVER);
    assert.deepEqual(
      [first, second].map(({ nodes }) => nodes.map(({ label }) => label)),
      [["shard9", "shard10"], ["shard100"]],
    );
  });

  it("shows connections by the names of their programs, with their channels", async () => {
    await connected(server(), async (channel) => {
      await channel.prefetch(7);
      await channel.consume("thumbnails", () => {});
      const list = child(shop, "connections");
      const find = async () => (await allRows(session, list)).find(({ label }) => label === "test program");
      // The server tells of them with its next statistics.
      const row = await eventually("the connection", find, (found) => found !== undefined);
      assert.ok(row);
      const told = "Channel 1: 7 unacked · 1 consumer · prefetch 7";
      const [only] = await eventually(
        "the channel",
        () => allRows(session, row.address),
        (channels) => channels.some((channel) => rowText(channel) === told),
      );
      assert.deepEqual(only && (await session.find(only.address, NEVER)), only);
      assert.equal(JSON.parse(await document(session, row.address)).user, "guest");
      const { groups } = (await session.lag?.sample({ describe: "all" }, NEVER)) ?? { groups: [] };
      const thumbnails = groups.find(({ id }) => id === "thumbnails");
      assert.deepEqual(
        thumbnails?.members?.map(({ clientId, host }) => [clientId, host]),
        [["test program", "127.0.0.1"]],
      );
    });
  });

  it("judges the backlog of queues, and leaves that of a stream unknown", async () => {
    const judge = new LagTracker();
    const sample = await session.lag?.sample({ describe: new Set() }, NEVER);
    assert.ok(sample);
    await judge.add(sample, NEVER);
    const { groups } = await judge.snapshot(sample, [], NEVER);
    const judged = new Map(groups.map(({ sample: { id }, verdict, lag }) => [id, `${verdict.state} ${lag.total}`]));
    assert.equal(judged.get("payments.failed"), "STOPPED 5");
    assert.equal(judged.get("nightly/export (reports)"), "OK 0");
    const inputs = groups.find(({ sample: { id } }) => id === "payments.failed")?.verdict.inputs;
    assert.deepEqual([inputs?.ready, inputs?.unacknowledged], [5, 0]);
    assert.equal(judged.get("audit"), "UNKNOWN undefined");
    for (const { id } of sample.groups) {
      const address = session.lag?.groupAddress(id);
      assert.ok(address && (await session.find(address, NEVER)), id);
    }
  });

  it("finds queues by their arguments, and says that their messages were not searched", async () => {
    const request = { filter: compileFilter({ text: "x-dead-letter-routing-key" }), limit: 100 };
    const found: (string | undefined)[] = [];
    let step: SearchStep | undefined;
    do {
      step = await session.search?.search(child(shop, "queues"), { ...request, cursor: step?.cursor }, NEVER);
      found.push(...(step?.hits ?? []).map(({ address }) => address.path.at(-1)));
    } while (step?.cursor);
    assert.deepEqual([found, step?.state], [["payments"], "paused"]);
    assert.match(say(step?.why), /^Messages are not searched/);
  });

  it("refuses to count messages, which in a whole profile is a gap", async () => {
    const connection = { system: "rabbitmq", url: `http://127.0.0.1:${server().port}` };
    await withCount([connection, { ...connection, name: "second" }], async (count) => {
      await assert.rejects(count("rabbitmq"), { code: "unsupported", message: /redelivered/ });
      assert.match((await count("")).why ?? "", /^Messages of RabbitMQ cannot be counted/);
    });
  });

  it("has left no trace: no message was taken, and no connection was made", async () => {
    const operations = sent.after(0).map(({ operation }) => operation);
    assert.deepEqual(
      operations.filter((operation) => !operation.startsWith("GET ")),
      [],
    );
    assert.deepEqual(await ctl("list_connections", "name"), []);
    await connected(server(), async (channel) => {
      const message = await channel.get("payments.failed");
      assert.equal(message ? message.fields.redelivered : undefined, false);
    });
  });
}

// @needs own:rabbitmq own:cassandra @gate
// The gate's short test of the two systems whose own files take minutes. The system's usual client is the other side.

import assert from "node:assert/strict";
import { cassandra as cassandraServer, withCql } from "../../dev/servers/neighbours/cassandra";
import { type OwnNeighbour, startOwn } from "../../dev/servers/neighbours/neighbour";
import { rabbitmq as rabbitmqServer } from "../../dev/servers/neighbours/rabbitmq";
import { child, root } from "../../src/core/address";
import type { Session } from "../../src/core/contract/system";
import { decodedJson } from "../../src/core/values/decoded-json";
import { cassandra } from "../../src/systems/cassandra/system";
import { SessionEditor } from "../support/editor";
import { pagedLabels } from "../support/pages";
import { NEVER, openSystem } from "../support/session";
import { searchRows } from "../systems/cassandra/search-rows";
import { Broker } from "../systems/rabbitmq/broker";
import { opened, queueAt } from "../systems/rabbitmq/opened";
import { readPage } from "../systems/rabbitmq/queue-pages";

describe("reading and writing RabbitMQ", () => {
  let server: OwnNeighbour;
  let editor: SessionEditor;
  const broker = new Broker(() => server);

  before(async () => {
    server = await startOwn(rabbitmqServer);
    editor = new SessionEditor(await opened(server, { access: "edit" }));
    for (const name of ["read", "written"]) await broker.put(`queues/%2F/${name}`, { durable: true });
  });

  after(async () => {
    await editor?.close();
    await server?.stop();
  });

  it("shows a producer's messages, and leaves them in their order", async () => {
    await broker.fill("read", 3);
    await editor.do("peek", queueAt("read"), { count: "2" });
    const { peek } = await readPage(editor.session, "read");
    assert.deepEqual(
      peek?.messages.map(({ payload }) => decodedJson(payload)),
      ['"0"', '"1"'],
    );
    await broker.holds("read", 3);
    assert.deepEqual(await broker.drainNumbers("read"), [0, 1, 2]);
  });

  it("publishes the bytes that a consumer then gets", async () => {
    const content = Buffer.of(0, 0xff, 0x0a);
    await editor.do("publish", queueAt("written"), { content });
    assert.deepEqual(
      (await broker.drain("written")).map((message) => message.content),
      [content],
    );
  });
});

describe("reading Cassandra, which the extension never writes to", () => {
  const TABLE = child(root("p", "cassandra"), "shop", "notes");
  let server: OwnNeighbour;
  let session: Session;

  before(async () => {
    server = await startOwn(cassandraServer);
    await withCql(server.port, async (client) => {
      await client.execute(
        "CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}",
      );
      await client.execute("CREATE TABLE shop.notes (owner text, n int, total bigint, PRIMARY KEY (owner, n))");
      for (const n of [1, 2, 3])
        await client.execute(`INSERT INTO shop.notes (owner, n, total) VALUES ('茶', ${n}, 9007199254740993)`);
    });
    const values = { servers: [`127.0.0.1:${server.port}`], user: "cassandra" };
    session = await openSystem(cassandra, "cassandra", values, { access: "edit", secrets: { password: "cassandra" } });
  });

  after(async () => {
    await session?.close();
    await server?.stop();
  });

  it("lists a driver's rows over several pages, and shows their exact values", async () => {
    assert.deepEqual(await pagedLabels(session, child(TABLE, "茶"), 2), ["1", "2", "3"]);
    const { bytes } = await session.read(child(TABLE, "茶", "2"), { offset: 0, length: 1_000 }, NEVER);
    assert.match(Buffer.from(bytes).toString(), /"total": 9007199254740993\b/);
  });

  it("runs a SELECT, but no statement that writes, even in a profile that edits", async () => {
    const run = (statement: string) => searchRows(session, TABLE, {}, { statement });
    await assert.rejects(run("DELETE FROM shop.notes WHERE owner = '茶'"), { name: "Failure", code: "invalid" });
    assert.deepEqual((await run("SELECT n FROM notes")).rows, [{ n: 1 }, { n: 2 }, { n: 3 }]);
  });
});

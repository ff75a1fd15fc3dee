import assert from "node:assert/strict";
import { Client } from "cassandra-driver";
import type { ClusterObserverApi } from "../../../src/api";
import { openObserver } from "../../../src/standalone";
import { withCount } from "../../support/count";
import { eventually } from "../../support/eventually";
import { compareRun, listChanges } from "../../support/marked";
import { ROWS } from "./zoo";

const TOP = "cluster://p/cassandra";
const RUN = `${TOP}/run`;

/** Tests marks and their changes, on a server with logins and the tables of `fillZoo`, which it changes. */
export function describeChanges(port: () => number): void {
  describe("with a mark", () => {
    let observer: ReturnType<typeof openObserver>;
    let api: ClusterObserverApi<string>;
    let client: Client;
    const connection = (user: string) => ({
      system: "cassandra",
      servers: [`localhost:${port()}`],
      user,
      password: "${env:PASSWORD}",
    });
    const environment = { PASSWORD: "cassandra" };
    const run = async (...statements: readonly string[]) => {
      for (const statement of statements) await client.execute(statement);
    };
    const listUris = async (uri: string) => (await api.list(uri, { limit: 100 })).nodes.map((node) => node.uri);

    before(async () => {
      observer = openObserver({
        profiles: [{ name: "p", connections: [connection("cassandra")] }],
        environment,
        timeoutMs: 120_000,
      });
      api = observer.api;
      client = new Client({
        contactPoints: [`127.0.0.1:${port()}`],
        localDataCenter: "datacenter1",
        credentials: { username: "cassandra", password: "cassandra" },
        socketOptions: { readTimeout: 60_000, connectTimeout: 60_000 },
        isMetadataSyncEnabled: false,
      });
      await client.connect();
    });

    after(async () => {
      await observer?.close();
      await client?.shutdown();
    });

    it("warns of wrong units, and of a placeholder in a key", async () => {
      await run(
        "CREATE KEYSPACE units WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}",
        "CREATE TABLE units.logins (id text PRIMARY KEY, since timestamp, until timestamp)",
      );
      const { id } = await api.mark(`${TOP}/units`);
      const times = `${Math.round(Date.now() / 1_000)}, ${Date.now() * 1_000}`;
      await run(`INSERT INTO units.logins (id, since, until) VALUES ('undefined', ${times}) USING TTL 3600000`);
      const sentences = (await api.changes(id)).findings.map(({ text }) => text).join("\n");
      await run("DROP KEYSPACE units");
      for (const expected of [
        /1,000 times 1 h/,
        /“id” contains undefined/,
        /“since” .* 1970/,
        /“until” .* after the year/,
      ])
        assert.match(sentences, expected);
    });

    it("finds a new keyspace, without its views and Cassandra's own tables", async () => {
      const places = [
        TOP,
        RUN,
        `${RUN}/items`,
        `${RUN}/items/1`,
        `${RUN}/by_name`,
        `${TOP}/never`,
        `${RUN}/never`,
        `${RUN}/items/2`,
      ];
      const reports = await compareRun(api, places, [], () =>
        run(
          "CREATE KEYSPACE run WITH replication = { 'class': 'SimpleStrategy', 'replication_factor': 1 }",
          "CREATE TABLE run.items (id int PRIMARY KEY, name text, note text)",
          `CREATE MATERIALIZED VIEW run.by_name AS SELECT name, id FROM run.items
            WHERE name IS NOT NULL AND id IS NOT NULL PRIMARY KEY (name, id)`,
          "INSERT INTO run.items (id, name) VALUES (1, 'tea')",
        ),
      );
      assert.deepEqual(
        reports.slice(0, 5).map((report) => listChanges(report, RUN)),
        [...Array(4).fill(["added items/1"]), ["added by_name/tea/1"]],
      );
      for (const { why } of reports.slice(5)) assert.match(why ?? "", /there was nothing at the mark/);
    });

    it("compares values and whether they expire, not when they were written", async () => {
      const insert = (id: number, ttl: number) =>
        `INSERT INTO run.items (id, name, note) VALUES (${id}, 'a', 'b') USING TTL ${ttl}`;
      await run(insert(2, 0), insert(3, 5_000), insert(4, 0), insert(5, 5_000), insert(6, 0));
      const [report] = await compareRun(api, [RUN], await listUris(`${RUN}/items`), () =>
        run(
          insert(2, 0),
          insert(3, 5_000),
          insert(4, 5_000),
          insert(5, 0),
          "UPDATE run.items USING TTL 5000 SET note = 'b' WHERE id = 6",
        ),
      );
      assert.deepEqual(
        listChanges(report, RUN).map((line) => line.replace(/; .* left/, "")),
        [
          "changed items/4 A time to live was set.",
          "changed items/5 Its time to live was removed.",
          "changed items/6 A time to live was set on the column note.",
        ],
      );
    });

    it("says that a row has expired", async () => {
      const uri = `${RUN}/items/7`;
      // On a busy machine, the row may be gone before it is marked.
      let seconds = 1;
      const markRow = async () => {
        seconds *= 2;
        await run(`INSERT INTO run.items (id, note) VALUES (7, 'a') USING TTL ${seconds}`);
        return api.mark(uri);
      };
      const { id } = await eventually("a mark of the row", markRow, ({ coverage }) => coverage.read === 1);
      await eventually(
        "the expiry",
        async () => !(await client.execute("SELECT id FROM run.items WHERE id = 7")).rowLength,
      );
      const { changes } = await api.changes(id);
      assert.deepEqual(
        changes.map(({ kind, expired }) => [kind, expired]),
        [["deleted", true]],
      );
    });

    it("shows rows of every type with the columns that they had, also of an altered or dropped table", async () => {
      const zoo = `${TOP}/Zoo`;
      const [odd = ""] = await listUris(`${zoo}/odd`);
      const [shared = ""] = (await listUris(`${zoo}/sorted`)).filter((uri) => uri.includes("only"));
      const [values, counted, dropped] = [
        await listUris(`${zoo}/Values`),
        await listUris(`${zoo}/counted`),
        await listUris(odd),
      ];
      const [report] = await compareRun(api, [zoo], [...values, ...counted, ...dropped, shared], () =>
        run(
          'ALTER TABLE "Zoo"."Values" ADD extra int',
          `UPDATE "Zoo"."Values" SET c_list = c_list + [4] WHERE id = 1`,
          'UPDATE "Zoo".counted SET hits = hits + 1 WHERE id = 62c36092-82a1-3a00-93d1-46196ee77204',
          `UPDATE "Zoo".sorted SET shared = 't' WHERE a = 'only, static' AND b = 1`,
          'DROP TABLE "Zoo".odd',
        ),
      );
      assert.deepEqual(
        report?.changes.map(({ kind, uri }) => `${kind} ${uri}`).sort(),
        [
          ...[`${zoo}/Values/1`, ...counted, shared].map((uri) => `changed ${uri}`),
          ...dropped.map((uri) => `deleted ${uri}`),
        ].sort(),
      );
    });

    it("reads a table of several pages", async () => {
      const query = "INSERT INTO large.rows (id, number) VALUES (2, ?)";
      for (let begin = 0; begin < 3_000; begin += 500) {
        const rows = Array.from({ length: 500 }, (_, index) => ({ query, params: [begin + index] }));
        await client.batch(rows, { prepare: true, logged: false });
      }
      const table = `${TOP}/large/rows`;
      const [report] = await compareRun(api, [table], [`${table}/1/2499`, `${table}/2/2999`], () =>
        run(
          "DELETE FROM large.rows WHERE id = 1 AND number = 2499",
          "UPDATE large.rows SET value = 'new' WHERE id = 2 AND number = 2999",
        ),
      );
      assert.deepEqual(listChanges(report, table), ["changed 2/2999", "deleted 1/2499"]);
      assert.equal(report?.coverage.read, ROWS + 2_999);
    });

    it("reports a table that the user may not read as a gap, and compares the others", async () => {
      await run(
        "CREATE ROLE marker WITH PASSWORD = 'cassandra' AND LOGIN = true",
        'GRANT SELECT ON "Zoo".names TO marker',
      );
      await withCount(
        [connection("marker")],
        async (_, own) => {
          const { id } = await own.mark(`${TOP}/Zoo`);
          await run(`DELETE FROM "Zoo".names WHERE name = 'a,b\\,c'`);
          const { changes, why } = await own.changes(id);
          assert.deepEqual(
            changes.map(({ kind, before }) => [kind, Object(before).name]),
            [["deleted", "a,b\\,c"]],
          );
          assert.match(why ?? "", /Zoo\/leased: .* does not allow your user/);
        },
        { environment },
      );
    });
  });
}

import assert from "node:assert/strict";
import type { RequestListener } from "node:http";
import type { SchemaRegistry, SchemaVersion, ValueSource } from "../../../../src/core/contract/decoding";
import { createDecoder } from "../../../../src/decoders/decode";
import { hex, summary } from "../../../decoders/schemas/summary";
import { NEVER } from "../../../support/session";
import { avroRecord } from "./fixed-registry";
import { withRegistry } from "./opened";

const GUID = "9b1e04d7-c2aa-3f58-e610-77d3a90c5be4";

interface Row extends SchemaVersion {
  readonly id: number;
  readonly schema: string;
  readonly deleted?: boolean;
  readonly references?: readonly object[];
}

const ROWS: readonly Row[] = [
  { id: 1, subject: "trips-value", version: 1, ...avroRecord("Trip", { to: "string", km: "long" }) },
  { id: 2, subject: "trips-value", version: 3, ...avroRecord("Trip", { km: "long" }) },
  { id: 3, subject: "bus.Stop", version: 1, ...avroRecord("Stop", { name: "string" }) },
  { id: 4, subject: "lines-bus.Line", version: 1, ...avroRecord("Line", { name: "string" }) },
  { id: 5, subject: "price", version: 1, ...avroRecord("Price", { cents: "long" }) },
  { id: 2, subject: ":.jp:price", version: 1, deleted: true, ...avroRecord("Price", { yen: "long" }) },
  {
    id: 1,
    subject: ":.jp:fares-value",
    version: 1,
    ...avroRecord("Fare", { zone: "string", price: "Price" }),
    references: [{ name: "Price", subject: "price", version: 1 }],
  },
];

/** Confluent's lookup, which no registry on Maven Central has: the subject in any context, then the default context. */
const confluent: RequestListener = ({ url = "" }, response) => {
  const { pathname, searchParams } = new URL(url, "http://localhost");
  const [kind, name, id, last] = pathname.split("/").slice(2).map(decodeURIComponent);
  const send = (body: unknown) => response.writeHead(body ? 200 : 404).end(JSON.stringify(body));
  if (name === "guids") return send(id === GUID && ROWS[0]);
  if (kind === "subjects") {
    const rows = ROWS.filter((row) => row.subject === name && (!row.deleted || searchParams.has("deleted")));
    return send(rows.findLast(({ version }) => last === "latest" || version === Number(last)));
  }
  const rows = ROWS.filter((row) => row.id === Number(id));
  const row = rows.find(({ subject }) => subject.split(":").at(-1) === searchParams.get("subject")) ?? rows[0];
  return send(row && (last ? [row] : { schema: row.schema, references: row.references }));
};

function reader(registry: SchemaRegistry, rules = {}) {
  const decoder = createDecoder({ registry, rules });
  return async (name: string, bytes: string, more: Partial<ValueSource> = {}) =>
    summary(await decoder.decode(hex(bytes), { name, role: "value", ...more }, NEVER));
}

const VALUE = "00 00000001 044142 06";
const TRIP = '{"to":"AB","km":3}';
const FARE = '{"zone":"AB","price":{"yen":3}}';

describe("the schema of a record", () => {
  it("comes from the context of its topic, with soft-deleted references", () =>
    withRegistry(confluent, async (registry) => {
      const read = reader(registry);
      for (const topic of ["fares", "fares.DLT", "fares-retry-0", "west.fares", "east.west.fares-dlq"]) {
        assert.equal(await read("trips", VALUE), `registry ${TRIP}`);
        assert.equal(await read(topic, VALUE), `registry ${FARE}`);
      }
      const from = (topic: string) => ({
        headers: [{ key: Buffer.from("__connect.errors.topic"), value: Buffer.from(topic) }],
      });
      assert.equal(await read("failed", VALUE, from("fares")), `registry ${FARE}`);
      assert.equal(await read("failed", VALUE, from("trips")), `registry ${TRIP}`);
      assert.equal(await read("failed", VALUE), `guess ${TRIP}`);
    }));

  it("may be registered under a record name", () =>
    withRegistry(confluent, async (registry) => {
      for (const id of [3, 4])
        assert.equal(await reader(registry)("lines", `00 0000000${id} 0241`), 'registry {"name":"A"}');
    }));

  it("is not taken from another subject for what may be a Long", () =>
    withRegistry(confluent, async (registry) => {
      const long = "00 00000001 025a 08";
      assert.equal(await reader(registry)("trips", long), 'registry {"to":"Z","km":4}');
      assert.doesNotMatch(await reader(registry)("counts", long), /"km"/);
      assert.equal(await reader(registry, { counts: "avro" })("counts", long), 'rule {"to":"Z","km":4}');
      for (const rules of [{}, { trips: "avro" }])
        assert.doesNotMatch(await reader(registry, rules)("trips", long, { role: "key" }), /"km"/);
    }));

  it("is the newest version of the subject that fits, if there is no frame", () =>
    withRegistry(confluent, async (registry) => {
      const read = reader(registry, { "*": "avro" });
      assert.equal(await read("trips", "06"), 'rule {"km":3}');
      assert.equal(await read("trips", "044142 06"), `rule ${TRIP}`);
      assert.match(await read("trips", "06 06"), /matches no version of the subject trips-value/);
      assert.match(await read("other", "06"), /Specify a schema file/);
    }));

  it("may be named by a GUID in front, without a request for each record that only looks so", async () => {
    let requests = 0;
    const counting: RequestListener = (request, response) => {
      requests++;
      confluent(request, response);
    };
    await withRegistry(counting, async (registry) => {
      const [read, guid] = [reader(registry), GUID.replaceAll("-", "")];
      for (let index = 10; index < 60; index++) await read("blobs", `01 ${index} ${guid}`);
      assert.equal(requests, 20);
      assert.equal(await read("trips", `01 ${guid} 044142 06`), `registry ${TRIP}`);
    });
  });

  it("does not hide trailing bytes, and is not hidden by them", () =>
    withRegistry(confluent, async (registry) =>
      assert.match(
        await reader(registry)("trips", `${VALUE} ff01`),
        /"km":3,"\$trailing":"0xff01"\} .* followed by 2 B/,
      ),
    ));

  it("is requested again after a rate limit, unless the wait is too long", async () => {
    let limited = 4;
    await withRegistry(
      (request, response) => (limited-- > 0 ? response.writeHead(429).end() : confluent(request, response)),
      async (registry) => assert.equal(await reader(registry)("trips", VALUE), `registry ${TRIP}`),
    );
    await withRegistry(
      (_, response) => response.writeHead(429, { "retry-after": "3600" }).end(),
      (registry) => assert.rejects(registry.schema(1, NEVER), { code: "unavailable", message: /rate-limiting/ }),
    );
  });

  it("is not affected by the failure of another schema, or of the list of subjects", async () => {
    for (const status of [403, 500])
      await withRegistry(
        (request, response) =>
          /ids\/2|versions/.test(request.url ?? "") ? response.writeHead(status).end() : confluent(request, response),
        async (registry) => {
          await assert.rejects(registry.schema(2, NEVER));
          assert.equal((await registry.schema(1, NEVER)).isProvisional, status === 500);
        },
      );
  });
});

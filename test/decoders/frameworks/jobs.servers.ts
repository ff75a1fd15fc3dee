// @needs own:redis
// The keys are dumps of what Celery, RQ and FastStream wrote for write_jobs.py.

import assert from "node:assert/strict";
import { callTool } from "../../../src/agents/call-tool";
import { formatAddress, splitUri } from "../../../src/core/address";
import { listContents } from "../../../src/core/contract/entries";
import { inEnglish } from "../../../src/core/text";
import { createDecoder } from "../../../src/decoders/decode";
import { formatDecoded } from "../../../src/observer/decoding/decoded-document";
import { createObserver, type Observer } from "../../../src/observer/observer";
import { runOperation } from "../../../src/observer/operations/run";
import { testHost } from "../../observer/test-host";
import { NEVER } from "../../support/session";
import { keyAt, withSession } from "../../systems/redis/opened";
import { type OwnServer, ownServer, writer } from "../../systems/redis/own-server";
import dumps from "../vectors/jobs.json";

const USER = { toLink: formatAddress, toParts: splitUri };
const SOURCE = { name: "", role: "value", isCached: true } as const;
const ORDER = { cart: { lines: [{ gift: { note: "für Ada", iban: "DE02-canary" } }] } };
const KEYS = Object.keys(dumps);
const WITH_ORDER = KEYS.filter((key) => !/failed|secret/.test(key));

describe("what Celery, RQ and FastStream pack", () => {
  const top = "cluster://iban/redis/0";
  let server: OwnServer;
  let client: ReturnType<typeof writer>;
  let observer: Observer;

  const decode = async (key: string) =>
    JSON.parse(JSON.stringify((await runOperation(observer, USER, "decode", `${top}/${key}`, {})).value));
  const readHead = async (key: string) => (await client.lindexBuffer(key, 0)) ?? assert.fail();

  async function search(query: object): Promise<readonly string[]> {
    const { hits, complete } = await runOperation(observer, USER, "search", top, { ...query, allowTrace: true });
    assert.ok(complete);
    return hits.map(({ uri }) => String(uri).split("/")[5] ?? "").sort();
  }

  async function call(tool: string, input: object): Promise<string> {
    const { text, isError } = await callTool(observer, tool, input, NEVER);
    assert.ok(!isError, text);
    const cursor = /^Next page: .*\{"cursor":"(.+)"\}$/m.exec(text)?.[1];
    return text + (cursor ? await call(tool, { cursor }) : "");
  }

  before(async () => {
    server = await ownServer();
    client = writer(server);
    const connections = [{ system: "redis", url: server.url }];
    const masks = { iban: ["iban"], fields: ["body", "exc_string", "return_value"], path: ["kwargs.iban"] };
    const value = Object.entries(masks).map(([name, mask]) => ({ name, agents: { mask }, connections }));
    observer = createObserver(
      testHost({ sources: (setting) => (setting === "profiles" ? [{ origin: "user", value }] : []) }),
    );
    await call("mark", { address: top, allowTrace: true });
    for (const [key, dump] of Object.entries(dumps)) await client.restore(key, 0, Buffer.from(dump, "base64"));
  });
  after(async () => {
    client?.disconnect();
    await observer?.dispose();
    await server?.stop();
  });

  it("adds Celery's body to the stored message, with any serializer", async () => {
    for (const key of KEYS.filter((name) => name.startsWith("celery:"))) {
      const bytes = await readHead(key);
      const { $decoded, ...stored } = (await decode(key))[0].$json;
      assert.deepEqual(stored, JSON.parse(String(bytes)), key);
      assert.deepEqual($decoded.body[1], { order: ORDER }, key);
      const document = formatDecoded(bytes, await createDecoder({}).decode(bytes, SOURCE, NEVER), inEnglish);
      assert.match(Buffer.from(document.bytes).toString(), /für Ada/, key);
    }
  });

  it("does so in any order and layout, but not for other JSON with a body", async () => {
    const { properties, ...rest } = JSON.parse(String(await readHead("celery:json")));
    const isExtended = async (value: object) =>
      (await createDecoder({}).decode(Buffer.from(JSON.stringify(value, null, 2)), SOURCE, NEVER)).isExtended;
    assert.ok(await isExtended({ properties, ...rest }));
    assert.ok(!(await isExtended({ ...rest, body_encoding: "base64" })));
  });

  it("adds RQ's traceback and result to the stored fields", async () => {
    const { $decoded, ...stored } = (await decode("rq:results:failed"))[0].fields;
    assert.deepEqual(Object.entries(stored).flat(), (await client.xrange("rq:results:failed", "-", "+"))[0]?.[1]);
    assert.match($decoded.exc_string, /^Traceback.*ValueError: card declined/s);
    assert.deepEqual((await decode("rq:results:done"))[0].fields.$decoded.return_value, ORDER);
  });

  it("reads FastStream's frame, also where it has miscounted a header", async () => {
    const { body, headers } = (await decode("fast:stream"))[0].fields.__data__["$faststream > json"];
    assert.deepEqual([body, headers.tenant], [ORDER, "north"]);
    assert.deepEqual((await decode("fast:list"))[0]["$faststream > json"].body, ORDER);
  });

  it("has no fault with a cut or damaged value", async () => {
    const decoder = createDecoder({});
    for (const bytes of [await readHead("fast:list"), await readHead("celery:json-zlib")])
      for (let at = 0; at < Math.min(300, bytes.length); at++)
        for (const damaged of [bytes.subarray(0, at), Buffer.from(bytes).fill(0x7a, at, at + 1)]) {
          const { problems = [] } = await decoder.decode(damaged, SOURCE, NEVER);
          for (const { why } of problems) assert.doesNotMatch(inEnglish(why), /Decoding failed/);
        }
  });

  it("shows them in the table of entries", () =>
    withSession({ url: server.url }, {}, async ({ entries }) => {
      for (const key of KEYS) {
        const page = await entries?.read(keyAt(0, key), {}, NEVER);
        const shown = page?.entries.flatMap(listContents).map((content) => content?.text);
        assert.match(String(shown), WITH_ORDER.includes(key) ? /für Ada/ : /ValueError/, key);
      }
    }));

  it("finds them, in keys and in entries", async () => {
    for (const entries of [false, true]) {
      assert.deepEqual(await search({ entries, text: "card declined" }), ["rq:results:failed"]);
      assert.deepEqual(await search({ entries, text: "für Ada" }), WITH_ORDER);
    }
    const where = [{ field: "value.$decoded.exc_string", contains: "declined" }];
    assert.deepEqual(await search({ entries: true, where }), ["rq:results:failed"]);
  });

  it("masks them for agents, by an inner name or by the packed field", async () => {
    for (const profile of ["iban", "fields"]) {
      const address = `cluster://${profile}/redis/0`;
      for (const key of KEYS) {
        const answer = await call("read", { address: `${address}/${key}` });
        assert.doesNotMatch(answer, /canary/, key);
        assert.equal(/für Ada/.test(answer), profile === "iban" && WITH_ORDER.includes(key), `${profile} ${key}`);
      }
      for (const entries of [false, true]) {
        const query = { address, entries, allowTrace: true };
        assert.doesNotMatch(await call("search", { ...query, values: true }), /canary/);
        assert.doesNotMatch(await call("search", { ...query, text: "DE02-canary" }), /^hit /m);
      }
    }
    assert.doesNotMatch(await call("read", { address: "cluster://path/redis/0/celery:json" }), /canary/);
    const changes = await call("changes", { address: top });
    assert.match(changes, /für Ada/);
    assert.doesNotMatch(changes, /canary/);
  });
});

// @needs redis kafka hdfs @gate

import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { Uri } from "vscode";
import { LIBS } from "../../dev/servers/folders";
import { kafkaClient } from "../../dev/servers/kafka-client";
import { freePort } from "../../dev/servers/process";
import { startRegistry, stopRegistry } from "../../dev/servers/registry";
import { servers } from "../../dev/servers/shared";
import { ordersUntil } from "../../dev/shop/catalogue";
import { AVRO, framed, register } from "../../dev/shop/schemas";
import type { ClusterObserverApi } from "../../src/api";
import compressed from "../decoders/vectors/packed.json";
import vectors from "../decoders/vectors/parquet.json";
import { Files } from "../systems/hdfs/files";
import { api, localProfile, setProfiles } from "./profiles";

const at = (path: string): Uri => Uri.parse(`cluster://local/${path}`, true);

describe("exports: decode", () => {
  const { hdfs, kafka } = servers();
  const files = new Files(hdfs);
  const dir = mkdtempSync(join(tmpdir(), "observer-decode-"));
  let observer: ClusterObserverApi;

  before(async () => {
    await setProfiles([localProfile()]);
    observer = await api();
  });

  after(async () => {
    await files.remove("decode.host");
    await stopRegistry(dir);
    rmSync(dir, { recursive: true, force: true });
    await setProfiles([localProfile()]);
  });

  it("tells what a key of Redis holds, whoever has written it", async () => {
    const { format, chosen, value } = await observer.decode(at("redis/0/shop:cache:recommendations:C-2001"));
    assert.deepEqual([format, chosen], [["msgpack"], "content"]);
    assert.deepEqual(value, {
      customer: "C-2001",
      products: ["P-1001", "P-1005", "P-1011"],
      score: 0.875,
      model: 2026120100000000123n,
    });
    const products = await observer.decode(at("redis/0/shop:cache:products"));
    assert.deepEqual([products.format, products.complete], [["gzip", "json"], true]);
    assert.equal((products.value as { id: string }[])[0]?.id, "P-1001");
  });

  it("gives a value as it is asked for, and the reason where that does not fit", async () => {
    const key = at("redis/0/key");
    assert.deepEqual((await observer.decode(key)).value, "value");
    const hex = await observer.decode(key, { as: "hex" });
    assert.deepEqual([hex.chosen, hex.value], ["asked", "76616c7565"]);
    const wrong = await observer.decode(key, { as: "msgpack" });
    assert.deepEqual([wrong.value, wrong.complete], ["value", false]);
    assert.match(wrong.problem ?? "", /^msgpack\b/);
    await assert.rejects(observer.decode(key, { as: "nonsense" }), /nonsense/);
  });

  it("gives the rows of a Parquet file page by page, of which it reads what they need", async () => {
    const padding = 24 * 1024 * 1024;
    await files.write(["decode.host", "rows.parquet"], padded(Buffer.from(vectors[0]?.file ?? "", "base64"), padding));
    const file = at("hdfs/decode.host/rows.parquet");
    const before = await bytesRead(hdfs.url);
    const page = await observer.decode(file, { columns: ["u32", "i8"], limit: 20 });
    assert.deepEqual([page.format, page.chosen, page.complete], [["parquet"], "content", true]);
    assert.deepEqual(page.columns, [
      { name: "u32", type: "uint32" },
      { name: "i8", type: "int8" },
    ]);
    const rest = await observer.decode(file, { columns: ["u32", "i8"], limit: 20, cursor: page.cursor });
    assert.deepEqual([page.rows?.length, rest.rows?.length, rest.cursor], [20, 10, undefined]);
    assert.deepEqual(rest.rows?.at(-1), [4_294_967_266, 9]);
    assert.ok((await bytesRead(hdfs.url)) - before < padding / 2);
    await assert.rejects(observer.decode(file, { columns: ["nobody"] }), /no column “nobody”.*u32/);
  });

  it("reads a file as a rule of the profile says", async () => {
    await files.write(["decode.host", "raw.dump"], gzipSync("id;city\n1;上海\n"));
    const file = at("hdfs/decode.host/raw.dump");
    assert.deepEqual((await observer.decode(file)).value, "id;city\n1;上海\n");
    await setProfiles([{ ...localProfile(), decode: { "/decode.host/*": "gzip > csv" } }]);
    const { format, chosen, columns, rows } = await observer.decode(file);
    assert.deepEqual([format, chosen, rows], [["gzip", "csv"], "rule", [["1", "上海"]]]);
    assert.deepEqual(
      columns?.map(({ name }) => name),
      ["id", "city"],
    );
  });

  it("gives the text of Hadoop's codecs, and the rows before a cut", async () => {
    await setProfiles([localProfile()]);
    const decode = async (name: string, bytes: Buffer) => {
      await files.write(["decode.host", name], bytes);
      return observer.decode(at(`hdfs/decode.host/${name}`));
    };
    for (const codec of ["snappy", "lz4", "deflate"] as const) {
      const { value, complete } = await decode(
        `part.${codec}`,
        Buffer.from(compressed.packed[`${codec}/hadoop`], "base64"),
      );
      assert.deepEqual([value, complete], [compressed.text, true]);
    }
    const cut = await decode("cut.csv.gz", gzipSync("id,city\n1,Lyon\n2,Austin\n").subarray(0, -12));
    assert.deepEqual([cut.rows?.[0], cut.complete], [["1", "Lyon"], false]);
    assert.match(cut.problem ?? "", /truncated/);
  });

  it("decodes key, value and headers of a Kafka record by the schema that it names", async () => {
    const registry = await startRegistry({ libs: LIBS, dir, port: await freePort() });
    const schema = await register(registry, "decode.host-value", AVRO);
    const [order] = ordersUntil(Date.UTC(2026, 0, 2), 1);
    assert.ok(order);
    const producer = kafkaClient(kafka.brokers).producer();
    await producer.connect();
    const value = framed(schema, AVRO.encode(order));
    const [written] = await producer.send({
      topic: "decode.host",
      messages: [{ key: order.customer, value, headers: { source: "web" } }],
    });
    await producer.disconnect();
    const profile = localProfile() as { connections: { system: string }[] };
    const connections = profile.connections.map((one) =>
      one.system === "kafka" ? { ...one, registry: { url: registry.url } } : one,
    );
    await setProfiles([{ ...profile, connections }]);
    const record = await observer.decode(at(`kafka/topics/decode.host/${written?.partition}/${written?.baseOffset}`));
    assert.deepEqual([record.format, record.chosen, record.problem], [["avro"], "registry", undefined]);
    assert.deepEqual([record.schema?.name, record.schema?.version, record.schema?.id], ["shop.Order", 1, schema]);
    const total = (order.total / 100).toFixed(2);
    assert.deepEqual(record.value, {
      key: order.customer,
      value: { ...order, at: new Date(order.at).toISOString(), total },
      headers: { source: "web" },
    });
  });
});

/** The same Parquet file with nothing in between: offsets count from the beginning, and the footer stands at the end. */
function padded(file: Buffer, padding: number): Buffer {
  const footer = file.length - 8 - file.readUInt32LE(file.length - 8);
  return Buffer.concat([file.subarray(0, footer), Buffer.alloc(padding), file.subarray(footer)]);
}

/** What the DataNode has read from its disk so far. */
async function bytesRead(nameNode: string): Promise<number> {
  const beans = async (url: string) =>
    ((await (await fetch(url)).json()) as { beans: Readonly<Record<string, unknown>>[] }).beans;
  const [info] = await beans(`${nameNode}/jmx?qry=Hadoop:service=NameNode,name=NameNodeInfo`);
  const nodes = Object.values(JSON.parse(String(info?.LiveNodes))) as { infoAddr: string }[];
  const [activity] = await beans(`http://${nodes[0]?.infoAddr}/jmx?qry=Hadoop:service=DataNode,name=DataNodeActivity*`);
  return Number(activity?.BytesRead);
}

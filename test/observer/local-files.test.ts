// @needs nothing @gate

import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, posix, win32 } from "node:path";
import { gzipSync } from "node:zlib";
import { formatAddress, parseAddress } from "../../src/core/address";
import { createApi } from "../../src/observer/create-api";
import { toLocalAddress, toLocalPath, withLocalFiles } from "../../src/observer/local-files/addresses";
import { createPlainObserver, TEXT_ADDRESSES } from "../../src/observer/plain-host";
import { openObserver } from "../../src/standalone";
import { LAKE_TABLES, saveLakeTable } from "../decoders/tables/lake-tables";
import { canLink, itWithLinks } from "../support/platform";

const ORDERS = Array.from({ length: 2_500 }, (_, id) => ({ id, status: id % 5 ? "paid" : "open", total: id % 200 }));
const toCsv = (orders: typeof ORDERS) => `id,status,total\n${orders.map((one) => `${Object.values(one)}\n`).join("")}`;

describe("local files", () => {
  const observer = createPlainObserver({ profiles: [], hasLocalFiles: true });
  const api = createApi(observer, withLocalFiles(TEXT_ADDRESSES));
  let folder: string;
  const at = (name: string) => join(folder, name);

  before(() => {
    folder = mkdtempSync(join(tmpdir(), "local-files-"));
    writeFileSync(at("订单 #1 ~41 100%.csv"), toCsv(ORDERS));
    writeFileSync(at("orders.jsonl.gz"), gzipSync(ORDERS.map((one) => JSON.stringify(one)).join("\n")));
    for (const day of [0, 1]) {
      mkdirSync(at(`parts/day=${day}`), { recursive: true });
      writeFileSync(at(`parts/day=${day}/part-0.csv`), toCsv(ORDERS.slice(day * 1_250, (day + 1) * 1_250)));
    }
    if (canLink("junction")) symlinkSync(at("parts"), at("latest"), "junction");
    writeFileSync(at("image.bin"), Buffer.from("\x00\x01\x02needle\xff", "latin1"));
  });
  after(async () => {
    await observer.dispose();
    rmSync(folder, { recursive: true });
  });

  for (const name of ["订单 #1 ~41 100%.csv", "orders.jsonl.gz", "parts", "latest"])
    (name === "latest" ? itWithLinks("junction") : it)(
      `reads, counts and finds every matching row of ${name}`,
      async () => {
        assert.equal((await api.decode(at(name), { limit: 3 })).rows?.length, 3);
        const open = ORDERS.filter(({ status }) => status === "open");
        for (const [query, expected] of [
          [{ expression: "value.total > 100" }, ORDERS.filter(({ total }) => total > 100)],
          [{ text: "OPEN" }, open],
          [{ where: [{ field: "status", equals: "open" }] }, open],
          [{ text: "open", expression: "total > 100" }, open.filter(({ total }) => total > 100)],
        ] as const) {
          const counted = await api.count(at(name), query);
          assert.deepEqual([counted.total, counted.complete], [expected.length, true]);
          const ids: number[] = [];
          for (let cursor: string | undefined, isDone = false; !isDone; isDone = cursor === undefined) {
            const page = await api.search(at(name), { ...query, limit: 230, cursor });
            ids.push(...page.hits.map(({ row }) => Number(row?.cells.id)));
            ({ cursor } = page);
            assert.equal(page.complete, cursor === undefined);
          }
          assert.deepEqual(
            ids,
            expected.map(({ id }) => id),
          );
        }
      },
    );

  it("reads the current snapshot of Delta Lake and Iceberg tables", async () => {
    mkdirSync(at("lake"));
    for (const name of [/delta/, /iceberg/].map((kind) => LAKE_TABLES.find((one) => kind.test(one)) ?? "")) {
      const { length } = await saveLakeTable(name, at("lake"));
      const path = join(at("lake"), name);
      assert.deepEqual(
        [(await api.count(path)).total, (await api.search(path, { limit: 10_000 })).hits.length],
        [length, length],
      );
      assert.equal((await api.count(join(path, "[!_]*"))).total, length);
    }
  });

  it("names a misspelled field, and reports a damaged file of a directory", async () => {
    assert.match((await api.search(at("parts"), { expression: "totl > 1" })).hint ?? "", /Did you mean “value.total”/);
    mkdirSync(at("damaged"));
    writeFileSync(at("damaged/a.csv"), toCsv(ORDERS));
    writeFileSync(at("damaged/b.parquet"), "PAR1\0\0\0\0");
    const { hits, complete, why } = await api.search(at("damaged"), { expression: "id = 7" });
    assert.deepEqual([hits.length, complete], [1, false]);
    assert.match(why ?? "", /b\.parquet/);
  });

  itWithLinks("junction")("lists a directory with paths, and its links as links", async () => {
    const { nodes, complete } = await api.list(folder, { filter: "*t*s*" });
    assert.deepEqual(
      [complete, ...nodes.map(({ uri, kind }) => [uri, kind])],
      [true, [at("latest"), "files.symlink"], [at("parts"), "files.directory"]],
    );
  });

  it("refuses to count in a range that would be ignored", async () => {
    assert.equal((await api.count(at("parts"), { from: 1 })).total, ORDERS.length);
    for (const range of [{ to: 1 }, { from: 1, to: 2 }, { from: { offset: 5 } }])
      await assert.rejects(api.count(at("parts"), range), /cannot be counted in this range/);
  });

  it("says when a search ignores its range", async () => {
    assert.equal((await api.search(at("image.bin"), { text: "needle", from: 1 })).hint, undefined);
    assert.match((await api.search(at("image.bin"), { text: "needle", to: 1 })).hint ?? "", /outside the range/);
  });

  it("treats a file that is no table as one value", async () => {
    assert.equal(Buffer.from((await api.read(at("image.bin"), { offset: 3, length: 6 })).bytes).toString(), "needle");
    assert.equal((await api.search(at("image.bin"), { text: "needle" })).hits[0]?.uri, at("image.bin"));
    await assert.rejects(api.count(at("image.bin")), /no rows to count/);
    writeFileSync(at("prose.md"), "One, two\nthree, four\nfive, six\n");
    const { hits } = await api.search(at("prose.md"), { text: "three, four" });
    assert.deepEqual([hits.length, hits[0]?.row], [1, undefined]);
  });

  it("names the path of a missing file", async () => {
    for (const call of [api.list, api.read, api.decode, api.search, api.count])
      await assert.rejects(call(at("no.csv")), {
        code: "notFound",
        message: `There is no file or directory ${at("no.csv")}.`,
      });
    await assert.rejects(api.lag(at("parts")), /is not the address of a server/);
  });

  it("keeps every path in its address", () => {
    const windows = ["C:\\data\\a b.csv", "D:\\", "\\\\server\\share\\a.orc"].map((path) => [path, win32] as const);
    for (const [path, paths] of [...windows, ["/", posix], ["/a\\b/~41/c?d", posix]] as const) {
      const address = parseAddress(formatAddress(toLocalAddress(path, paths)));
      assert.equal(address && toLocalPath(address, paths), path);
    }
  });

  it("is out of reach for other hosts and for agents", async () => {
    const address = formatAddress(toLocalAddress(at("image.bin")));
    assert.equal((await api.read(address)).total, 10);
    const other = openObserver({ profiles: [{ name: "_", connections: [{ system: "files" }] }] });
    await assert.rejects(other.api.read(address), { code: "notFound" });
    await assert.rejects(other.api.search(address), { code: "notFound" });
    await assert.rejects(other.api.count(address), { code: "notFound" });
    await assert.rejects(createApi(observer, { ...TEXT_ADDRESSES, isAgent: true }).read(address), {
      code: "forbidden",
    });
  });
});

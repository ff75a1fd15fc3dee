// @needs nothing @gate

import assert from "node:assert/strict";
import type { SearchQuery } from "../../src/core/contract/search";
import { gapText } from "../../src/core/coverage";
import { toPlainNumber } from "../../src/core/values/number-format";
import { openTable } from "../../src/decoders/open-table";
import { bytesSource, type Table } from "../../src/decoders/table";
import { openDirectory } from "../../src/decoders/tables/directory";
import { Counter, type CountQuery } from "../../src/features/count/counter";
import { compileMask } from "../../src/features/masking/mask";
import { decodeEmbedded } from "../../src/observer/masking/decode-embedded";
import { maskTable } from "../../src/observer/masking/mask-table";
import { Digits } from "../../src/tables/columns/digits";
import { countRows } from "../../src/tables/count/count-rows";
import { findRows } from "../../src/tables/find-rows";
import { ALL_ROWS } from "../../src/tables/row-filter";
import { type Contents, filesOf } from "../decoders/tables/memory-files";
import { NEVER, say } from "../support/session";
import { choose, createRandom } from "./random-parquet";

type Query = SearchQuery & Partial<CountQuery> & { readonly as?: string };

const open = (data: string | Contents, as?: string): Promise<Table> =>
  typeof data === "string"
    ? openTable(bytesSource(Buffer.from(data)), "data", NEVER, as ? [as] : undefined)
    : openDirectory(filesOf(data), "/data", NEVER, as ? [as] : undefined);

async function countTable(table: Table, { by = [], measure, ...conditions }: Query) {
  const counter = new Counter({ by, measure }, conditions);
  const hints: string[] = [];
  const coverage = await countRows(table, counter, NEVER, { onHint: (hint) => hints.push(say(hint)) });
  const { groups, gaps, total } = await counter.groups.list(1, 9, NEVER);
  const warning = [...coverage.gaps, ...gaps].map((one) => say(gapText(one))).join(" ");
  return { groups, total, sum: groups[0]?.sum, hint: hints.join(), warning };
}

/** Counts by a scan and by pages of rows, which must agree. */
async function count(data: string | Contents, query: Query = {}) {
  const scanned = await countTable(await open(data, query.as), query);
  assert.deepEqual(await countTable(Object.assign(await open(data, query.as), { scan: undefined }), query), scanned);
  return scanned;
}

/** Rows and sum, followed by whatever the result remarks. */
async function summarize(data: string | Contents, query?: Query): Promise<string> {
  const { total, sum, hint, warning } = await count(data, query);
  return [`${total}`, sum, hint, warning].filter(Boolean).join(" ");
}

const writeLines = (length: number, line: (row: number) => string): string =>
  Array.from({ length }, (_, at) => `${line(at + 1)}\n`).join("");

describe("a column without a value of the operand's kind", () => {
  const FILES = { csv: "id,total\n1,BOI=\n2,B9A=", "JSON lines": '{"total":"BOI="}\n{"total":"B9A="}\n' };

  for (const [format, data] of Object.entries(FILES))
    for (const [operator, gap] of Object.entries({ ">": " 2 rows were skipped", "=": "" }))
      it(`has a hint with one of its values: ${operator} in ${format}`, async () =>
        assert.equal(
          (await summarize(data, { expression: `total ${operator} 10` })).replace(/\. A value cannot.*/, ""),
          `0 “total” has values that cannot be compared with “10”, such as "BOI=".${gap}`,
        ));

  it("has no hint if only the first member of a struct is of another kind", async () =>
    assert.equal(await summarize('{"a":{"total":"n/a"}}\n{"a":{"total":5}}\n', { expression: "a.total > 10" }), "0"));

  it("has no hint if a shortcut has compared another value", async () => {
    for (const data of ["id,total\n1,n/a\n2,5", '{"total":"n/a"}\n{"total":5}\n'])
      for (const expression of ["total > 10", "total = 10", "total = paid"])
        assert.equal(await summarize(data, { expression }), "0", expression);
  });
});

describe("the number format of delimited text", () => {
  const GERMAN = "Stadt;Menge;Preis\nBonn;1.200;12,50\nBonn;950;3,10\nUlm;2.500;7,00";

  it("is detected from all columns", async () => {
    assert.equal(await summarize(GERMAN, { measure: "Menge" }), "3 4650");
    assert.equal(await summarize("Stadt;Betrag\nBonn;12,50\nBonn;1.234,50\nUlm;7", { measure: "Betrag" }), "3 1254.00");
    assert.equal(await summarize('state,n\nA,"1,200,000"\nB,950\nC,"12,000"', { measure: "n" }), "3 1212950");
    assert.equal(await summarize("Betrag\n12,50\n1.003,10\n7", { measure: "Betrag" }), "3 1022.60");
    assert.match(await summarize("city,n\nBonn,12,50\nUlm,3,10", { measure: "n" }), /more cells than the header/);
    assert.equal(await summarize("n;price\n1.200;2,50 €\n950;3 €", { measure: "n" }), "2 2150");
  });

  it("holds in conditions, and leaves the cells as written", async () => {
    for (const [expression, rows] of Object.entries({
      ...{ "Menge > 1000": 2, "Menge < 2": 0, "Preis = 12.5": 1, "Preis != 7": 2, "Menge:1200": 1 },
      ...{ "Menge = 1.200": 1, 'Preis = "12,50"': 1, "Menge contains 12": 0, "Menge = 1.2": 0 },
    })) {
      assert.equal(await summarize(GERMAN, { expression }), `${rows}`, expression);
      assert.equal(await summarize(GERMAN, { expression, text: "0" }), `${rows}`, expression);
    }
    assert.equal(await summarize(GERMAN, { where: [{ field: "Menge", equals: 1200 }], measure: "Preis" }), "1 12.50");
    assert.match(await summarize(GERMAN, { expression: "Menge > 1.000" }), /^3 .*For thousands, write 1000\.$/);
    assert.deepEqual((await count(GERMAN, { by: ["Menge"] })).groups[0]?.values, ["1.200"]);
  });

  it("is named if it was assumed and matters, also behind the sample", async () => {
    const assumed = /A decimal point was assumed for “n”.*“csv\(decimal=comma\)”/;
    const late = `id;n\n${writeLines(300, (row) => `${row};1`)}`;
    for (const file of ["id;n\n1;1.200\n2;950\n", `${late}0;1.200\n1000;1\n`, `${late}0;1,5\n1000;1\n`]) {
      assert.match(await summarize(file, { measure: "n" }), assumed);
      assert.match(await summarize(file, { expression: "value.n > 5" }), assumed);
      assert.equal((await count(file, { by: ["n"], measure: "id" })).hint, "");
      assert.equal((await count(file, { measure: "n", as: "csv(decimal=point)" })).hint, "");
    }
    assert.equal(await summarize("id;n\n1;1.200\n2;950", { measure: "n", as: "csv(decimal=comma)" }), "2 2150");
    assert.match(await summarize("ip;n\n192.168.100.200;1.200\n", { measure: "n" }), assumed);
    assert.match(await summarize("ids;n\n1,2;1.250\n3,4;0.5\n", { measure: "n" }), /^2 1\.750/);
  });

  it("stays in doubt beside days and coordinates, but not beside ordinary prices", async () => {
    for (const file of ["day;n\n01.03;1.200\n02.03;950", "n;lat\n1.200;50.7374\n950;48.4011"])
      for (const delimiter of ";,\t")
        assert.match(await summarize(file.replaceAll(";", delimiter), { measure: "n" }), /^2 951\.200 .*decimal=comma/);
    assert.equal(await summarize("price,kg\n9.99,1.250\n12.50,2.500\n3.00,2", { measure: "kg" }), "3 5.750");
  });

  it("is not taken from lists and versions", async () => {
    for (const file of [
      'sizes,kg\n"38,40",1.250\n"42,44",2.500',
      'ids,kg\n"7,12",1.250\n"9,3",2.500',
      "sizes\tkg\n38,40\t1.250\n42,44\t2.500",
      "version\tkg\n1.100.200\t1.250\n2.300.400\t2.500",
    ])
      assert.equal((await count(file, { measure: "kg" })).sum, "3.750", file);
    assert.match(await summarize('ids,price\n"101,102",1.5', { measure: "ids" }), /was assumed/);
    assert.match(await summarize("sizes;kg\n38,40;1.250\n42,44;2.500", { measure: "kg" }), /decimal=point/);
    assert.equal((await count('price,n\n"1.234,50",1.200\n"3,10",950', { measure: "n" })).sum, "2150");
  });

  it("is a gap in a file that contradicts its directory, if those numbers are used", async () => {
    const [comma, point] = ["n;price\n1.200;0,5\n", "n;price\n1.200;2.5\n"];
    for (const [a, b] of [
      [comma, point],
      [point, comma],
      [comma, "n,price\n1.200,2\n"],
    ] as const) {
      const files = { a, b, c: a, d: a, e: a };
      for (const query of [{ measure: "n" }, { expression: "n > 5" }])
        assert.match((await count(files, query)).warning, /^\/data\/b: Its decimal mark differs.*“n”[^/]*$/);
      assert.equal(await summarize(files, { by: ["n"] }), "5");
    }
    assert.equal(await summarize({ a: comma, b: point }, { measure: "price" }), "2 3.0");
  });

  it("makes a gap of an amount in parentheses and of a note, but not of a missing value", async () => {
    assert.match(
      await summarize("id,n\n1,5\n2,(3 left)\n3,(7)\n4,N/A\n", { expression: "n > 1" }),
      /^1 .* 2 rows were skipped\./,
    );
  });

  it("holds behind a mask, which also hides the example of a value that is no number", async () => {
    const table = maskTable(
      await open("n;price;password\n1.200;0,5;CANARY\n"),
      compileMask({ mask: [] }, decodeEmbedded),
    );
    assert.equal((await countTable(table, { measure: "n" })).sum, "1200");
    assert.match((await countTable(table, { measure: "password" })).warning, /One of them is "masked-[a-z]+"\.$/);
  });

  it("is shared by the files of a directory", async () => {
    const [open, proven] = ["id;n\n1;1.200\n", "id;n\n2;0,5\n"];
    assert.equal(await summarize({ a: proven, b: open }, { measure: "n" }), "2 1200.5");
    assert.equal(await summarize({ a: open, b: proven }, { measure: "n" }), "2 1200.5");
    assert.match(await summarize({ a: "id;n\n1;0.5\n", b: proven }, { measure: "n" }), /\/data\/b: .*is "0,5"/);
  });

  it("gives the sum, matches and order of what Intl has formatted", async () => {
    const random = createRandom(1);
    for (const locale of ["de-DE", "fr-FR", "de-CH", "en-US", "en-IN", "es-ES"]) {
      const cents = Array.from({ length: 80 }, () => (random(2_000) - 500) * choose(random, [1, 100, 10_001]));
      const file = `id;n\n${cents.map((n, at) => `${at};${(n / 100).toLocaleString(locale)}\n`).join("")}`;
      const above = cents.filter((n) => n > 100_000);
      const sum = (above.reduce((one, other) => one + other) / 100).toFixed(2);
      assert.equal(await summarize(file, { measure: "n", expression: "n > 1000" }), `${above.length} ${sum}`, locale);
      const query = { filter: ALL_ROWS, sort: { column: 1, descending: true }, limit: 30, formatCell: String };
      const sorted: unknown[] = [];
      for await (const { rows } of findRows(await open(file), query, NEVER))
        sorted.push(...rows.map(({ index }) => cents[index]));
      assert.deepEqual(sorted, cents.toSorted((one, other) => other - one).slice(0, 30), locale);
    }
  });

  it("is read from bytes as from text", () => {
    const random = createRandom(1);
    for (const decimal of ["point", "comma"] as const) {
      const digits = new Digits(decimal);
      for (let left = 20_000; left > 0; left--) {
        const pieces = ["0", "1", "25", ".", ",", ".500", ",250", "-"];
        const cell = Array.from({ length: 1 + random(5) }, () => choose(random, pieces)).join("");
        if (digits.readText(Buffer.from(`${cell}123`), 0, cell.length))
          assert.equal(digits.double, Number(toPlainNumber(cell, decimal)), cell);
      }
    }
  });
});

describe("a quote in text that is not quoted", () => {
  const writeTitles = (delimiter: string, rows: number) =>
    `${["id", "title", "n"].join(delimiter)}\n${writeLines(rows, (row) => [row, { 600: '"Heroes', 300: 'Single 12"' }[rows - row] ?? "x", 1].join(delimiter))}`;

  it("is text if every line has the same number of tabs", async () => {
    assert.match(await summarize('"Good\t3\nday\t5\nnight"\t2\nsun\t7', { measure: "2" }), /^4 17 .*quote=double/);
    assert.equal(
      await summarize('"AS\t1\n"License"\t1\n"Work"\t2\n"You"\t1\nIS"\t3\ntotal\t1\n', { measure: "2" }),
      "6 9",
    );
    assert.equal((await count(writeTitles("\t", 1_000))).total, 1_000);
    assert.equal((await count({ "part-r-00000": '"a"\t1\na\t2\nb\t1\n' }, { by: ["1"] })).groups.length, 3);
  });

  it("is reported where it swallows rows", async () => {
    assert.match(await summarize(writeTitles(",", 1_000)), /^700 .*row 400\. .*quote=none/);
    assert.match(await summarize(writeTitles("\t", 9_000)), /^8700 .*row 8400\. .*quote=none/);
    assert.equal(await summarize(writeTitles(",", 1_000), { as: "csv(quote=none)" }), "1000");
    assert.equal(await summarize(writeTitles(",", 1_000), { as: "csv(quote=double)" }), "700");
  });

  it("is named if it is never closed", async () => {
    for (const delimiter of ",\t")
      assert.match(await summarize('id,city\n1,a\n2,"b\n3,c\n4,d'.replaceAll(",", delimiter)), /^4 A quote in line 3/);
  });

  it("is only a hint where an address looks like rows", async () => {
    const { total, hint, warning } = await count('id,address\n1,"Flat *2\n12, Main St"\n2,somewhere\n');
    assert.deepEqual([total, warning], [2, ""]);
    assert.match(hint, /row 1\..*quote=none/);
  });

  it("is not seen in cells with several lines", async () => {
    assert.equal(await summarize('name\tnote\nAnn\t"list:\n\titem"\nBo\tok\nCy\tfine\n'), "3");
    assert.equal(await summarize('id,address\n1,"Main St\nOslo, Norway"\n2,somewhere\n'), "2");
    assert.equal(await summarize('id\tcode\n1\t"if a:\n\tb"\n2\tsomething\n'), "2");
  });
});

describe("the odd rows of a count", () => {
  it("are named", async () => {
    for (const [line, said] of [
      ["city,n", "repeat the header"],
      ['\ufeff"city","n"', "repeat the header"],
      [",", "only empty cells"],
      ["TOTAL:,30", "like a total"],
      ["合计,30", "like a total"],
      ["(2 rows)", "more or fewer cells"],
      ["Lima,1,5", "more or fewer cells"],
    ])
      for (const rest of ["", "\nLondon,5\n"])
        assert.match(
          (await count(`city,n\nOslo,10\nRome,20\n${line}${rest}`)).hint,
          new RegExp(`${said}.*: row 3\\.$`),
        );
    assert.equal(await summarize("city,n\nTotal Recall,1\ncity,2\n,4\nSummer,8\n", { measure: "n" }), "4 15");
    assert.match(await summarize(`city,n\nOslo,1\n${",\n".repeat(9)}`), /rows 2, 3, 4, … \(9 in all\)/);
  });

  it("are named with their file, also after it was closed", async () => {
    const plain = "city,n\nOslo,1\n";
    const files = { a: plain, b: plain + plain, c: plain, d: plain, e: plain, "f._COPYING_": plain };
    assert.match(await summarize(files), /^7 \/data\/b: .*header.*row 2\. 1 file was skipped\..*unfinished upload/);
  });

  it("include a total without a known label", async () => {
    assert.match(await summarize("city,n\nOslo,10\nRome,25\n,35", { measure: "n" }), /^3 70 .*sum of the others/);
    assert.equal(await summarize("city,n\nOslo,1\nRome,2\nLima,3", { measure: "n" }), "3 6");
  });

  it("have no fields if they are not JSON", async () => {
    const log = '{"level":"info"}\nTraceback (most recent call last):\n{"n":1}\n';
    for (const query of [{ by: ["level"] }, { by: ["level.x"] }, { by: ["late"] }, { expression: "not level = x" }])
      assert.match(await summarize(log, query), /^2 .*not JSON: row 2\. 1 row was skipped\. .*not valid JSON/);
    assert.equal(await summarize(log, { text: "info" }), "1 Rows that are not JSON: row 2.");
  });

  it("may spell a field in another way", async () => {
    assert.match(await summarize('{"userId":1}\n{"user_id":2}\n', { by: ["userId"] }), /separate column “user_id”/);
  });
});

describe("the header of a small file", () => {
  it("is detected above abbreviations", async () => {
    assert.equal(await summarize("carrier,origin,dest\nUA,EWR,IAH\nAA,JFK,MIA\nUA,LGA,IAH", { by: ["carrier"] }), "3");
  });

  it("is not assumed for one column of abbreviations", async () => {
    assert.equal((await count("eBay,Auctions\nIBM,Computers\nHP,Printers\n")).total, 3);
  });

  it("is suggested for years above numbers that look like years", async () => {
    for (const file of ["land,2023,2024\nDE,1900,2100\nFR,1800,2200", "land,2023,2024\nDE,1900,2000\nFR,1950,2010"])
      assert.match(await summarize(file), /^3 No header was detected/);
    assert.equal(await summarize("Ann,1950,2020\nBo,1931,1999"), "2");
  });

  it("is suggested if nothing decides", async () => {
    const file = "pet,food\ncat,fish\ndog,meat\n";
    assert.match(await summarize(file), /^3 No header was detected.*“csv\(header=1\)”/);
    assert.match((await count({ "day=1/a": file }, { by: ["pet"] })).warning, /without a header/);
    assert.equal(await summarize(file, { as: "csv(header=none)" }), "3");
  });
});

describe("a measure of times", () => {
  it("has the earliest and the latest, and no sum", async () => {
    const times = ["2026-03-01T09:00:00Z", "2026-03-01T10:00:00+08:00", "2026-03-02", "2026-03-02T00:00:00.000001Z"];
    const file = `id,at\n${times.map((time) => `1,${time}\n`).join("")}`;
    const { groups, warning } = await count(file, { measure: "at" });
    assert.deepEqual([groups, warning], [[{ values: [], count: 4, min: times[1], max: times[3] }], ""]);
    assert.match(
      await summarize(`${file}1,soon`, { measure: "at" }),
      /1 value that is not a time .* One of them is "soon"/,
    );
    assert.match(await summarize(`${file}1,7`, { measure: "at" }), /^5 7 .*\b4 values that are not numbers/);
  });
});

describe("a file that is not Unicode", () => {
  // The bytes are those of iconv.
  const CZECH = Buffer.from("id,name,city\n1,Jan Novak,Plze\xf2\n2,Eva Horak,Brno\n", "latin1");
  const FILES = [
    ["windows-1250", CZECH, "Plzeň"],
    ["windows-1254", "id,name,city\n1,Ay\xfee Y\xfdlmaz,\xddstanbul\n2,Can Do\xf0an,Mu\xf0la\n", "Muğla"],
    ["euc-kr", "id,city\n1,\xbc\xad\xbf\xef\n2,\xba\xce\xbb\xea\n", "서울"],
    ["gb18030", "id,city\n1,\xb1\xb1\xbe\xa9\n2,\xc9\xcf\xba\xa3", "上海"],
    ["shift_jis", "id,city\n1,\x93\x8c\x8b\x9e\n2,\x82\xb3\x82\xa2\x82\xbd\x82\xdc\n", "東京"],
    ["big5", "id,city\n1,\xa5\x78\xa5\x5f\n2,\xb0\xaa\xb6\xaf\n", "高雄"],
    ["euc-jp", "id,city\n1,\xc5\xec\xb5\xfe\n2,\xa4\xb5\xa4\xa4\xa4\xbf\xa4\xde\n", "東京"],
    ["windows-874", "id,city\n1,\xa1\xc3\xd8\xa7\xe0\xb7\xbe\n2,\xe0\xaa\xd5\xc2\xa7\xe3\xcb\xc1\xe8\n", "กรุงเทพ"],
  ] as const;

  for (const [encoding, content, city] of FILES)
    it(`is read as ${encoding}, which the result names`, async () => {
      const bytes = typeof content === "string" ? Buffer.from(content, "latin1") : content;
      const { total, hint, warning } = await count({ "a.csv": bytes }, { expression: `city = "${city}"` });
      assert.deepEqual([total, warning], [1, ""]);
      assert.match(hint, new RegExp(`^The text is not Unicode, so the encoding ${encoding} was.*csv\\(encoding=`));
    });

  it("is partial if letters beyond ASCII match nothing, unless the encoding was chosen", async () => {
    const files = { "a.csv": "id,name,city\n0,Ada Lee,Oslo\n", "b.csv": CZECH };
    for (const query of [
      { expression: "city = Plzeò" },
      { text: "Plzeò" },
      { where: [{ field: "city", equals: "ò" }] },
    ]) {
      assert.match((await count(files, query)).warning, /^Nothing matches in the assumed encoding windows-1250/);
      assert.equal(await summarize(files, { ...query, as: "csv(encoding=windows-1250)" }), "0");
    }
    assert.equal((await count(files, { expression: "city = Praha" })).warning, "");
  });

  it("is partial if the guess has not given a letter of the query, whatever matches", async () => {
    const utf8 = "id,name,city\n0,Ada Lee,Plzeò\n";
    for (const files of [{ "a.csv": CZECH }, { "a.csv": utf8, "b.csv": CZECH }] as Contents[])
      for (const expression of ["city != Plzeò", "city = Plzeò or city = Brno"])
        assert.match((await count(files, { expression })).warning, /^Letters of the query were not found/);
    for (const expression of ["city != Plzeň", "city ＝ “Plzeň”", "city contains PLZEŇ"])
      assert.equal((await count({ "a.csv": CZECH }, { expression })).warning, "");
  });

  it("is the usual code page at a near tie", async () => {
    const bytes = Buffer.from("id;city\n0;Tromsø\n1;Bodø\n2;Ålesund\n3;Oslo\n", "latin1");
    assert.match((await count({ "a.csv": bytes })).hint, /encoding windows-1252/);
  });

  for (const encoding of ["latin1", "utf8"] as const)
    it(`is chosen by the first bytes beyond ASCII, however late: ${encoding}`, async () => {
      const content = `id,city\n${"1,Berlin\n".repeat(40_000)}${"2,München\n3,Köln\n".repeat(20_000)}`;
      const { total, hint, warning } = await count(
        { "a.csv": Buffer.from(content, encoding) },
        { expression: "city = Köln" },
      );
      assert.deepEqual([total, warning, /windows-1252/.test(hint)], [20_000, "", encoding === "latin1"]);
    });

  it("is partial although a count without fields always has a group", async () => {
    const counter = new Counter({ by: [] }, { expression: "city = Plzeò" });
    counter.groups.add([], 0);
    assert.equal((await countRows(await open({ "a.csv": CZECH }), counter, NEVER)).gaps.length, 1);
  });

  it("stays UTF-8 if only a cell is damaged", async () => {
    const bytes = Buffer.concat([Buffer.from(`id,city\n${"1,Köln\n".repeat(9)}`), Buffer.from("2,\xe9\n", "latin1")]);
    const { total, warning } = await count({ "a.csv": bytes }, { expression: "city = Köln" });
    assert.equal(total, 9);
    assert.match(warning, /not valid UTF-8/);
  });
});

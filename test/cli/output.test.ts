import assert from "node:assert/strict";
import { printJsonLines } from "../../src/cli/output/json-lines";
import { printError } from "../../src/cli/output/messages";
import { printResult } from "../../src/cli/output/print-result";
import { createTerminal, type Terminal } from "../../src/cli/output/terminal";
import { measureWidth } from "../../src/cli/output/text-width";
import type { Environment } from "../../src/connections/profile";
import { choose, createRandom } from "../tables/random-parquet";

/** @param columns of the terminal; undefined: a pipe */
function capture(print: (terminal: Terminal) => void, columns?: number, environment: Environment = { NO_COLOR: "1" }) {
  const written = { out: "", err: "" };
  const open = (name: "out" | "err") => ({
    isTTY: columns !== undefined,
    columns,
    write(chunk: string | Uint8Array) {
      written[name] += Buffer.from(chunk).toString();
    },
  });
  print(createTerminal(open("out"), open("err"), environment));
  return written;
}

const WHOLE = { complete: true, coverage: { read: 3, gaps: [] } };

const printRows = (rows: readonly (readonly unknown[])[]) => (terminal: Terminal) => {
  const columns = rows[0]?.map((_, index) => ({ name: `c${index}`, type: "" }));
  printResult("decode", { ...WHOLE, format: ["csv"], chosen: "content", columns, rows }, terminal);
};

/** Prints every kind of result with the same text in all places where data or a server's words can be. */
function printAll(s: string, terminal: Terminal): void {
  const base = { ...WHOLE, why: s, hint: s, takenAt: 0, missing: [] };
  const decoded = { ...base, format: [s], chosen: "guess" } as const;
  printResult("list", { ...base, nodes: [{ uri: s, label: s, kind: s, detail: s, expandable: true }] }, terminal);
  printResult("list", { ...base, nodes: [] }, terminal, { filter: s });
  printResult("read", { ...base, bytes: Buffer.from(s) }, terminal);
  for (const value of [s, { [s]: [s] }, Buffer.from(s)]) printResult("decode", { ...decoded, value }, terminal);
  printResult("decode", { ...decoded, columns: [{ name: s, type: s }], rows: [[s], [{ s }]] }, terminal);
  for (const row of [undefined, { index: 0, cells: { [s]: s } }])
    printResult("search", { ...base, searched: [], hits: [{ uri: s, found: s, time: 0, row }] }, terminal);
  const groups = [{ values: [s], count: 1, sum: s }];
  printResult("count", { ...base, groups, total: 1, distinct: 1 }, terminal, { by: [s], measure: s });
  const verdict = { state: "STALLED", severity: "error" as const, rule: s, inputs: {}, text: s };
  const group = { group: s, type: s, state: s, verdict, lag: "7", complete: true, partitions: [] };
  printResult("lag", { ...base, groups: [group], jobQueues: [], unchecked: [] }, terminal);
  const lock = { name: s, convention: s, state: "leaked", warning: s, holder: s, ttlMs: null, evidence: [s] };
  printResult(
    "locks",
    { ...base, coverage: null, locks: [{ ...lock, confidence: "guess", severity: "error", waiters: "unknown" }] },
    terminal,
  );
  const quorums = [{ name: s, protocol: s, leader: s, members: [{ id: s, role: s, up: false }] }];
  const health = { state: "degraded", tolerates: 0, critical: [], summary: s, quorums, balance: [] } as const;
  printResult(
    "health",
    { ...base, ...health, findings: [{ rule: s, severity: "error", text: s, fix: s, uri: s }] },
    terminal,
  );
  const findings = [{ rule: "no-expiry", severity: "warning", subject: s, text: s, fix: s, uris: [s] }] as const;
  const changes = [{ uri: s, kind: "changed", before: { [s]: 1 }, after: { [s]: s }, note: s }] as const;
  printResult(
    "changes",
    {
      ...base,
      changes,
      total: 1,
      findings,
      warnings: [],
      ignored: 1,
      checked: [],
      previous: [],
      groups: [],
      totalGroups: 0,
      consumed: [],
      jobQueues: [],
      unchecked: [],
    },
    terminal,
  );
  printError(s, terminal);
  printJsonLines([{ [s]: s }], terminal);
}

describe("the output of the command line", () => {
  it("lets no data send a control character", () => {
    const pieces = ["\x1b[2J", "\x1b]0;title\x07", "\r", "\r\n", "\u202e", "\u2066", "\u061c", "a", " ", "订单", "👍"];
    for (let seed = 1; seed <= 100; seed++) {
      const random = createRandom(seed);
      const draw = () => (random(3) ? choose(random, pieces) : String.fromCharCode(random(0xa0)));
      const data = Array.from({ length: 1 + random(seed % 2 ? 3 : 40) }, draw).join("");
      const { out, err } = capture((terminal) => printAll(data, terminal), 20 + random(120));
      assert.doesNotMatch(out + err, /[^\P{Cc}\n\t]|\p{Bidi_Control}/u, `seed ${seed}`);
      assert.equal(JSON.parse(capture((terminal) => printJsonLines([[data]], terminal), 80).out)[0], data);
    }
  });

  it("aligns wide characters and numbers", () => {
    assert.deepEqual(
      ["订单", "👨‍👩‍👧", "❤️", "🇳🇴", "e\u0301", "ｱ"].map((one) => measureWidth(one)),
      [4, 2, 2, 2, 1, 1],
    );
    const { out } = capture(
      printRows([
        ["订单", 7],
        ["👍", 2n ** 63n],
      ]),
      80,
    );
    assert.equal(out, `c0${" ".repeat(21)}c1\n订单${" ".repeat(20)}7\n👍    9223372036854775808\n`);
  });

  it("truncates only in a terminal, and lists the columns if they do not fit", () => {
    const long = "长".repeat(300);
    assert.equal(capture(printRows([[long, "x"]]), 21).out, `c0${" ".repeat(17)}c1\n${"长".repeat(8)}…  x\n`);
    assert.ok(capture(printRows([[long, "x"]])).out.includes(long));
    assert.equal(
      capture(printRows([["a".repeat(15), "b".repeat(15)]]), 20).out,
      `c0  ${"a".repeat(15)}\nc1  ${"b".repeat(15)}\n`,
    );
  });

  it("uses color only in a terminal, unless the environment says otherwise", () => {
    const hasColor = (columns: number | undefined, environment: Environment) =>
      capture(printRows([[1]]), columns, environment).out.includes("\x1b[");
    assert.deepEqual([hasColor(80, {}), hasColor(undefined, { FORCE_COLOR: "1" })], [true, true]);
    for (const environment of [{ NO_COLOR: "1" }, { TERM: "dumb" }, { FORCE_COLOR: "0" }])
      assert.equal(hasColor(80, environment), false);
    assert.equal(hasColor(undefined, {}), false);
  });

  it("claims no more than was compared", () => {
    const none = {
      ...WHOLE,
      changes: [],
      total: 0,
      findings: [],
      warnings: [],
      ignored: 0,
      checked: [],
      previous: [],
      groups: [],
      totalGroups: 0,
      consumed: [],
      jobQueues: [],
      unchecked: [],
    };
    assert.deepEqual(
      capture((terminal) => printResult("changes", none, terminal)),
      { out: "", err: "No changes, no findings.\n" },
    );
    const partial = { ...none, complete: false, why: "A node is down." };
    assert.equal(
      capture((terminal) => printResult("changes", partial, terminal)).err,
      "No changes, no findings in the part that was compared.\npartial: A node is down.\n",
    );
  });
});

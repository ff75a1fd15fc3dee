import assert from "node:assert/strict";
import * as fc from "fast-check";
import { csv } from "../../../src/observer/exports/csv";

describe("CSV", () => {
  it("is what RFC 4180 says", () => {
    const lines = [["plain", 'with "quotes"', "a,b", "two\r\nlines", null, undefined, 12n, 1.5, true]];
    const { text, guarded } = csv({ header: ["one", "two"], lines });
    assert.equal(text, 'one,two\r\nplain,"with ""quotes""","a,b","two\r\nlines",,,12,1.5,true\r\n');
    assert.equal(guarded, 0);
  });

  it("keeps 64-bit numbers exact", () => {
    assert.equal(csv({ header: [], lines: [[9223372036854775807n]] }).text, "\r\n9223372036854775807\r\n");
  });

  it("gives a spreadsheet no formula to run, and counts what it has changed", () => {
    const names = ["=1+1", "+a", "-a", "@a", "\ta", '=HYPERLINK("x")', "-5", "a=b", "＝1"];
    const { text, guarded } = csv({ header: ["name"], lines: names.map((name) => [name]) });
    assert.deepEqual(text.split("\r\n").slice(1, -1), [
      "'=1+1",
      "'+a",
      "'-a",
      "'@a",
      "'\ta",
      `"'=HYPERLINK(""x"")"`,
      "-5",
      "a=b",
      "'＝1",
    ]);
    assert.equal(guarded, 7);
  });

  it("leaves none wherever a spreadsheet divides, quotes or not", async () => {
    const lines = [["a;=1+1", "b\t@x", "c;d", "1;-2", "-5", `a;"=cmd|'/C calc'!A0;b`]];
    assert.equal(csv({ header: [], lines }).text, `\r\na;'=1+1,b\t'@x,c;d,1;'-2,-5,"a;'""=cmd|'/C calc'!A0;b"\r\n`);
    // One that divides at `;` reads `-1,5+cmd|…` as a formula, where a comma stands in decimals.
    assert.equal(csv({ header: [], lines: [["-1", "5+cmd|'/C calc'!A0"]] }).text, "\r\n'-1,5+cmd|'/C calc'!A0\r\n");
    const piece = fc.constantFrom("=", "+", "-", "@", ";", "\t", ",", '"', "\r\n", "\n", "a", "1", " ", "＝", "'");
    const name = fc.array(piece, { maxLength: 8 }).map((pieces) => pieces.join(""));
    const table = fc.array(fc.array(name, { minLength: 2, maxLength: 3 }), { minLength: 1, maxLength: 3 });
    await fc.assert(
      fc.property(table, fc.constantFrom(",", ";", "\t", ",;\t"), (lines, dividers) => {
        const { text } = csv({ header: ["one", "two"], lines });
        for (const cell of cellsOf(text, dividers).flat())
          if (!/^-\d+(\.\d+)?$/.test(cell)) assert.doesNotMatch(cell, /^ *[=+\-@＝＋－＠]/);
      }),
      { numRuns: 5_000 },
    );
  });

  it("gives programs every field back, but for the marks", async () => {
    const piece = fc.constantFrom("=", "-", ";", "\t", ",", '"', "\r\n", "a", "1", " ");
    const field = fc.array(piece, { minLength: 1, maxLength: 8 }).map((pieces) => pieces.join(""));
    await fc.assert(
      fc.property(fc.array(fc.tuple(field, field), { minLength: 1 }), (lines) => {
        const { text, guarded } = csv({ header: ["one", "two"], lines });
        const read = cellsOf(text, ",").slice(1);
        assert.deepEqual(
          read.map((line) => line.map((cell) => cell.replaceAll("'", ""))),
          lines,
        );
        assert.equal(read.flat().filter((cell) => cell.includes("'")).length, guarded);
        for (const name of lines.flat()) if (!/[=\-\t\r]/.test(name)) assert.ok(read.flat().includes(name));
      }),
    );
  });
});

/** The cells as a spreadsheet has them: quotes count where a cell begins with one, and what stands behind them belongs to it. */
function cellsOf(text: string, dividers: string): string[][] {
  const lines: string[][] = [[]];
  let [cell, quoted, fresh] = ["", false, true];
  for (let at = 0; at < text.length; at++) {
    const character = text[at] ?? "";
    if (quoted && character === '"' && text[at + 1] === '"') {
      cell += '"';
      at++;
    } else if (quoted ? character === '"' : fresh && character === '"') {
      quoted = !quoted;
      fresh = false;
    } else if (!quoted && (dividers.includes(character) || character === "\r" || character === "\n")) {
      lines.at(-1)?.push(cell);
      [cell, fresh] = ["", true];
      if (character === "\r" && text[at + 1] === "\n") at++;
      if (character === "\r" || character === "\n") lines.push([]);
    } else {
      cell += character;
      fresh = false;
    }
  }
  return lines.slice(0, -1);
}

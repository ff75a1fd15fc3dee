import assert from "node:assert/strict";
import * as fc from "fast-check";
import type { ImportInput } from "../../../src/core/contract/transfer";
import { RestoreGroups } from "../../../src/core/edits/restore-groups";
import { dropSharedLines } from "../../../src/systems/kit/transfer/shared-lines";
import { NEVER } from "../../support/session";

const toInput = (lines: readonly string[]): ImportInput => ({
  name: "lines",
  readChunks: () => assert.fail(),
  async *readLines() {
    for (const [at, line] of lines.entries()) yield [{ number: at + 2, bytes: Buffer.from(line) }];
  },
});

async function drop(saved: readonly string[], current: readonly string[]) {
  const whole = { places: [], groups: new RestoreGroups(), saved: toInput(saved), current: toInput(current) };
  const rest = await dropSharedLines(whole, NEVER, (line) => line.includes("+"));
  const read = async (input: ImportInput) => {
    const lines: string[] = [];
    for await (const page of input.readLines(NEVER)) lines.push(...page.map(({ bytes }) => `${bytes}`));
    return lines;
  };
  return [await read(rest.saved), await read(rest.current)];
}

describe("the lines that two exports share", () => {
  it("are left out of both, and all others stay in their order", async () => {
    const anyLines = fc.uniqueArray(fc.stringMatching(/^[ab\0]{1,9}$/), { maxLength: 1_200, size: "max" });
    const without = (lines: readonly string[], others: readonly string[]) =>
      lines.filter((one) => !others.includes(one));
    const property = fc.property(anyLines, anyLines, async (saved, current) =>
      assert.deepEqual(await drop(saved, current), [without(saved, current), without(current, saved)]),
    );
    await fc.assert(property, { numRuns: 20 });
  });

  it("do not hide a repetition, or a part of a longer item", async () => {
    assert.deepEqual(await drop(["a", "b", "b"], ["a", "a", "b"]), [["b"], ["a"]]);
    assert.deepEqual(await drop(["x+", "y", "z"], ["w+", "y", "z"]), [
      ["x+", "y"],
      ["w+", "y"],
    ]);
  });
});

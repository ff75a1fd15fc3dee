import assert from "node:assert/strict";
import { createGrowthPolicy, EMPTY_HEAP, type HeapGrowth, type HeapSizes } from "../../src/cli/heap-growth";
import { runMain } from "./run-main";

const MB = 1024 * 1024;

/** The young generation's factor and the old one's percentage after each of these states. */
function follow(growth: HeapGrowth, ...states: readonly Partial<HeapSizes>[]): readonly string[] {
  const choose = createGrowthPolicy(growth);
  return states.map((state) => choose({ ...EMPTY_HEAP, ...state }).join(" "));
}

describe("the growth of the heap", () => {
  const reading = { buffers: 20 * MB };

  it("is relaxed from the first buffers until the heap has once been larger", () => {
    assert.deepEqual(follow("relaxed", {}, reading, {}, { old: 40 * MB }, reading), [
      "2 0",
      "2 400",
      "2 400",
      "2 0",
      "2 0",
    ]);
  });

  it("is limited further once the heap has been large", () => {
    assert.deepEqual(follow("limited", reading, { young: 32 * MB }, { objects: 200 * MB }, {}), [
      "2 30",
      "1 30",
      "2 10",
      "2 10",
    ]);
  });

  it("of a transfer is relaxed while the heap and the process are small", () => {
    const states = [reading, { ...reading, old: 40 * MB }, { readResident: () => 250 * MB }, reading];
    assert.deepEqual(follow("relaxedThenLimited", ...states), ["2 400", "2 30", "2 10", "2 10"]);
  });

  it("depends on the command, not on another argument that looks like one", async () => {
    const commands: string[] = [];
    await runMain(["--text", "export", "search", "cluster://local"], {
      prepare: async (command) => void commands.push(command),
    });
    assert.deepEqual(commands, ["search"]);
  });
});

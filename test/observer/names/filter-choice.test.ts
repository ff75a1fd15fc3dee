import assert from "node:assert/strict";
import { child, root } from "../../../src/core/address";
import { addFilterChoice } from "../../../src/observer/names/filter-choice";
import { orderChoices } from "../../../src/observer/names/name-choices";

function listStates(label: string, state: "exists" | "missing" | "unknown"): string[] {
  const typed = { label, state, address: child(root("dev", "redis"), "0", label) };
  return addFilterChoice(typed, [typed]).map((choice) => choice.state);
}

describe("the choice to filter the tree", () => {
  it("comes first if no name matches, and for a pattern", () => {
    assert.deepEqual(listStates("cart", "missing"), ["filter", "missing"]);
    assert.deepEqual(listStates("*cart*", "exists"), ["filter", "exists"]);
  });

  it("follows the keys that match a part of a name", () => {
    const at = (label: string) => ({ label, address: child(root("dev", "redis"), "0", label) });
    const typed = { ...at("config:fl"), state: "missing" } as const;
    const choices = addFilterChoice(typed, orderChoices(typed, [at("config:flags")]));
    assert.deepEqual(
      choices.map(({ state }) => state),
      ["exists", "missing", "filter"],
    );
  });

  it("follows a key or prefix that may exist", () => {
    for (const label of ["cart:ada", "cart:*", "page:/a?b"])
      for (const state of ["exists", "unknown"] as const) assert.deepEqual(listStates(label, state), [state, "filter"]);
  });
});

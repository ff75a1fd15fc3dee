import assert from "node:assert/strict";
import { child, root } from "../../../src/core/address";
import { text } from "../../../src/core/text";
import { type NameChoice, orderChoices } from "../../../src/observer/names/name-choices";

const named = (label: string) => ({ label, address: child(root("dev", "kafka"), "topics", ...label.split("/")) });
const order = (typed: NameChoice | undefined, ...names: string[]) =>
  orderChoices(typed, names.map(named)).map(({ label }) => label);

describe("the choices for a typed name", () => {
  it("begin with the matches if the text names nothing", () => {
    assert.deepEqual(order({ ...named("ord"), state: "missing" }, "orders", "words"), ["orders", "words", "ord"]);
    assert.deepEqual(order({ label: "o*", state: "invalid", problem: text("Name") }, "orders"), ["orders", "o*"]);
  });

  it("begin with a name that exists, will be created or could not be looked up, and list it once", () => {
    for (const state of ["exists", "new", "unknown"] as const)
      assert.deepEqual(order({ ...named("orders"), state }, "old-orders", "orders"), ["orders", "old-orders"]);
  });

  it("do not take a topic for its missing partition or an invalid offset", () => {
    assert.equal(order({ label: "orders/0@x", state: "invalid", problem: text("Offset") }, "orders")[0], "orders/0@x");
    assert.deepEqual(order({ ...named("orders/9"), state: "missing" }, "orders"), ["orders/9", "orders"]);
  });
});

import assert from "node:assert/strict";
import { type Address, child, root } from "../../../src/core/address";
import { text } from "../../../src/core/text";
import { type NameChoice, orderChoices, type Purpose } from "../../../src/observer/names/name-choices";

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

  it("begin with the name in another database, unless it would be edited there", () => {
    const top = root("dev", "redis");
    const typed = { label: "cart", address: child(top, "0", "cart"), state: "missing" } as const;
    const first = (label: string, address: Address, purpose?: Purpose) =>
      orderChoices(typed, [{ label, address }], purpose)[0]?.label;
    assert.equal(first("3/cart", child(top, "3", "cart")), "3/cart");
    assert.equal(first("3/cart", child(top, "3", "cart"), "edit"), "cart");
    assert.equal(first("my/cart", child(top, "0", "my/cart"), "edit"), "my/cart");
  });

  it("do not take a topic for its missing partition or an invalid offset", () => {
    assert.equal(order({ label: "orders/0@x", state: "invalid", problem: text("Offset") }, "orders")[0], "orders/0@x");
    assert.deepEqual(order({ ...named("orders/9"), state: "missing" }, "orders"), ["orders/9", "orders"]);
  });
});

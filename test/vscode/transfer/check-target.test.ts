import assert from "node:assert/strict";
import { child, root } from "../../../src/core/address";
import { text } from "../../../src/core/text";
import { parseTyped } from "../../../src/systems/mongodb/tree/target";
import { checkTarget } from "../../../src/vscode/transfer/check-target";

describe("the typed target of a copy", () => {
  it("is refused with an example that is accepted", () => {
    const top = root("dev", "mongodb");
    const check = (typed: string) => checkTarget(parseTyped(typed, top), 2, "shop.orders");
    for (const typed of ["shop/orders", "shop.orders/O-1"])
      assert.deepEqual(check(typed), text("must look like {0}", "shop.orders"));
    assert.deepEqual(check("shop.orders"), child(top, "shop", "orders"));
  });
});

import assert from "node:assert/strict";
import { compileFilter } from "../../../src/features/search/filter";
import { hiding } from "../../../src/features/search/hidden";
import { itemOf } from "./items";

describe("records that rules hide", () => {
  const synthetic = itemOf({ value: '{"id":1}', headers: { synthetic: "true" } });
  const real = itemOf({ value: '{"id":1}', headers: {} });

  it("are left out and counted", async () => {
    const { filter, hidden } = hiding(compileFilter({ text: "id" }), ['headers.synthetic = "true"']);
    assert.equal(await filter.matches(synthetic), undefined);
    assert.ok(await filter.matches(real));
    assert.equal(hidden(), 1);
  });

  it("are not counted if they do not match anyway", async () => {
    const { filter, hidden } = hiding(compileFilter({ text: "other" }), ['headers.synthetic = "true"']);
    assert.equal(await filter.matches(synthetic), undefined);
    assert.equal(hidden(), 0);
  });

  it("need rules that can be read", () => {
    assert.throws(() => hiding(compileFilter({}), ["value ="]), /syntax error after “value =”/);
  });
});

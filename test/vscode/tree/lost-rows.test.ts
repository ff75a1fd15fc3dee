import assert from "node:assert/strict";
import { contributes } from "../../../package.json";
import { hasLostRow } from "../../../src/vscode/tree/lost-rows";

const { menus } = contributes;
const COMPARE = "clusterObserver.selectForCompare";
const ROW = { type: "node" };

describe("the rows of a command", () => {
  it("are lost if a menu or submenu passes undefined for one of them", () => {
    assert.ok(hasLostRow(menus, COMPARE, [undefined, undefined]));
    assert.ok(hasLostRow(menus, COMPARE, [ROW, [ROW, undefined]]));
    assert.ok(hasLostRow(menus, menus["clusterObserver.more"][0]?.command ?? "", [undefined, undefined]));
  });

  it("are not lost in a call from the palette, a program, an editor or a view's title", () => {
    for (const args of [[], [undefined], [undefined, { groupId: 1 }], [ROW, undefined], [ROW, [ROW, ROW]]])
      assert.equal(hasLostRow(menus, COMPARE, args), false);
    assert.equal(hasLostRow(menus, "clusterObserver.addConnection", [undefined, undefined]), false);
  });
});

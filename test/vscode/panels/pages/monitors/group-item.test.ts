import assert from "node:assert/strict";
import { child, root } from "../../../../../src/core/address";
import type { GroupLag } from "../../../../../src/features/lag/snapshot";
import type { LagService } from "../../../../../src/observer/monitors/lag-service";
import { findGroupItem } from "../../../../../src/vscode/panels/pages/monitors/group-item";
import { createConnection, createItemMenus } from "../../../../support/same-actions";

const top = root("p", "kafka");
const service = { source: () => ({ groupAddress: (id: string) => child(top, "groups", id) }) } as unknown as LagService;

async function listEdits(sample: object, cause?: object) {
  const item = findGroupItem(service, top, { sample: { id: "billing", ...sample }, cause } as GroupLag, []);
  const { menus = {} } = await createItemMenus(() => createConnection("kafka", "edit")).attach([
    { id: "billing", cells: {}, item },
  ]);
  return Object.values(menus).flatMap((menu) => menu.flatMap(({ id, isEdit }) => (isEdit ? id : [])));
}

describe("the edits of a row in Consumer Lag", () => {
  it("lack Skip if the cause shows that the record is good", async () => {
    assert.deepEqual(await listEdits({ kind: "group" }), ["resetOffsets", "skipRecord", "deleteGroup"]);
    assert.deepEqual(await listEdits({ kind: "group" }, { clearsRecord: true }), ["resetOffsets", "deleteGroup"]);
  });

  it("are absent for a stream's group, a job queue and a Spark query", async () => {
    for (const sample of [{ kind: "stream" }, { kind: "jobs" }, { kind: "group", query: {} }])
      assert.deepEqual(await listEdits(sample), []);
  });
});

import assert from "node:assert/strict";
import { root } from "../../../src/core/address";
import type { EditPlan } from "../../../src/core/contract/edit";
import type { Connection } from "../../../src/core/contract/system";
import { NO_OUTCOME } from "../../../src/core/edits/edit-plan";
import { Failure } from "../../../src/core/failure";
import { verbatim } from "../../../src/core/text";
import { ActionLog } from "../../../src/observer/action-log";
import { guardApply } from "../../../src/observer/edits/plan-edit";
import type { Sessions } from "../../../src/observer/sessions";
import { NEVER } from "../../support/session";

describe("the rest of an edit", () => {
  for (const [change, access, code] of [
    ["become read-only", "observe", "forbidden"],
    ["changed", "edit", "changed"],
  ])
    it(`is refused once the profile has ${change}`, async () => {
      let connection = { profile: { name: "dev", access: "edit" } } as Connection;
      const sessions = { connection: () => connection, actions: new ActionLog() } as unknown as Sessions;
      let writes = 0;
      const apply: EditPlan["apply"] = async () => {
        writes++;
        return { ...NO_OUTCOME, rest: { apply } as EditPlan };
      };
      const first = await guardApply(sessions, root("dev", "kafka"), connection, apply)(() => {}, NEVER);
      const second = await first.rest?.apply(() => {}, NEVER);
      connection = { profile: { name: "dev", access } } as Connection;
      await assert.rejects(async () => second?.rest?.apply(() => {}, NEVER), { code });
      assert.equal(writes, 2);
    });
});

describe("an edit whose connection is closed while it runs", () => {
  function apply({ changesProfile = false, unconfirmed = false }) {
    let connection = { profile: { name: "dev", access: "edit" } } as Connection;
    const sessions = { connection: () => connection, actions: new ActionLog() } as unknown as Sessions;
    return guardApply(sessions, root("dev", "kafka"), connection, async () => {
      if (changesProfile) connection = { ...connection };
      throw new Failure({ code: "closed", what: verbatim("The broker hung up."), unconfirmed });
    })(() => {}, NEVER);
  }

  it("names a changed profile as the cause, and otherwise the server", async () => {
    await assert.rejects(apply({ changesProfile: true }), /The profile dev has changed/);
    await assert.rejects(apply({}), /hung up/);
  });

  it("stays unconfirmed if a change may have been sent", async () => {
    const { failed } = await apply({ changesProfile: true, unconfirmed: true });
    assert.equal(failed[0]?.unconfirmed, true);
  });
});

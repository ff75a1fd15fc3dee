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
      const first = await guardApply(sessions, root("dev", "kafka"), connection, { apply })(() => {}, NEVER);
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
    const fail = async () => {
      if (changesProfile) connection = { ...connection };
      throw new Failure({ code: "closed", what: verbatim("The broker hung up."), unconfirmed });
    };
    return guardApply(sessions, root("dev", "kafka"), connection, { apply: fail })(() => {}, NEVER);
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

describe("an edit that predicts a loss elsewhere", () => {
  const connection = { profile: { name: "dev", access: "edit" } } as Connection;
  const sessions = { connection: () => connection, actions: new ActionLog() } as unknown as Sessions;
  const sideLosses = [
    { kind: "evictions", what: verbatim("Keys would go.") },
    { kind: "expiry", what: verbatim("Records would go.") },
  ] as const;

  it("goes ahead only if each kind of loss is accepted", async () => {
    let writes = 0;
    const write = async () => {
      writes++;
      return NO_OUTCOME;
    };
    const apply = guardApply(sessions, root("dev", "kafka"), connection, { apply: write, sideLosses });
    await assert.rejects(
      apply(() => {}, NEVER),
      /Keys would go. Records would go./,
    );
    await assert.rejects(
      apply(() => {}, NEVER, undefined, ["evictions"]),
      /be lost. Records would go./,
    );
    assert.equal(writes, 0);
    await apply(() => {}, NEVER, undefined, ["evictions", "expiry"]);
    assert.equal(writes, 1);
  });
});

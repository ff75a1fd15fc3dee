import assert from "node:assert/strict";
import { ServerChanged } from "../../../../src/core/edits/server-changed";
import { NEVER } from "../../../support/session";
import { type Handler, sendException, sendJson, startFake } from "../fake";
import { at } from "../opened";
import { Editor, openedToEdit } from "./editing";

const identified: Handler = (_, response) => sendJson(response, { beans: [{ BlockPoolId: "BP-1" }] });
const SETPERMISSION: Handler = (_, response) => void response.end();

describe("the identity of an HDFS cluster in a plan", () => {
  const withPlan = async (
    JMX: Handler,
    use: (plan: Awaited<ReturnType<Editor["plan"]>>, stop: () => Promise<void>) => Promise<void>,
  ) => {
    const fake = await startFake({ JMX, SETPERMISSION });
    const editor = new Editor(await openedToEdit({ url: fake.url }));
    try {
      await use(await editor.plan("setPermission", at("f"), { mode: "600" }), fake.close);
    } finally {
      await editor.close();
      await fake.close();
    }
  };

  for (const [how, JMX] of Object.entries<Handler>({
    "is closed to the user": (_, response) => sendException(response, 403, "AccessControlException", "no"),
    "has no NameNode, as in HttpFS": (_, response) => sendJson(response, { beans: [] }),
    "is cut off by a gateway": (_, response) => void response.destroy(),
  }))
    it(`is absent, and the edit works, if JMX ${how}`, () =>
      withPlan(JMX, async (plan) => {
        assert.equal(plan.server, undefined);
        assert.equal((await plan.apply(() => {}, NEVER)).done.length, 1);
      }));

  it("does not take a NameNode that is down for another cluster", () =>
    withPlan(identified, async (plan, stop) => {
      assert.equal(plan.server, "BP-1");
      await stop();
      await assert.rejects(
        plan.apply(() => {}, NEVER),
        (error) => !(error instanceof ServerChanged),
      );
    }));

  it("holds when the other NameNode of the pair has taken over", async () => {
    const handlers = { JMX: identified, SETPERMISSION };
    const [first, second] = [await startFake(handlers), await startFake(handlers)];
    const editor = new Editor(await openedToEdit({ url: first.url, standby: [second.url] }));
    try {
      const plan = await editor.plan("setPermission", at("f"), { mode: "600" });
      await first.close();
      assert.deepEqual([plan.server, (await plan.apply(() => {}, NEVER)).done.length], ["BP-1", 1]);
    } finally {
      await editor.close();
      await Promise.all([first.close(), second.close()]);
    }
  });
});

import assert from "node:assert/strict";
import type { OwnNeighbour } from "../../../dev/servers/neighbours/neighbour";
import { callManagement } from "../../../dev/servers/neighbours/rabbitmq-shop";
import { child } from "../../../src/core/address";
import type { Values } from "../../../src/core/contract/system";
import { rabbitmq } from "../../../src/systems/rabbitmq/system";
import { SessionEditor, told } from "../../support/editor";
import { facts, NEVER, openSystem, using } from "../../support/session";
import { connected } from "./connected";
import { allRows, queueAt, TOP } from "./opened";

export interface SecuredRabbit extends OwnNeighbour {
  /** of the management API, with a certificate for localhost */
  readonly tlsPort: number;
  /** the path of the authority's certificate */
  readonly ca: string;
}

const PASSWORD = "pass:wört 七";

/** The same tests for every version of the server, which has the example shop. */
export function logsIn(server: () => SecuredRabbit): void {
  const open = (values: Values = {}, password = PASSWORD) => {
    const { tlsPort, ca } = server();
    const all = { url: `https://localhost:${tlsPort}`, ca, user: "observer", ...values };
    return openSystem(rabbitmq, "rabbitmq", all, { secrets: { password }, access: "edit" });
  };

  before(async () => {
    const put = (path: string, body: object) => callManagement(server().port, "PUT", path, body);
    for (const [user, tags] of Object.entries({ observer: "monitoring", developer: "management", program: "" })) {
      await put(`users/${user}`, { password: PASSWORD, tags });
      await put(`permissions/%2F/${user}`, { configure: "", write: ".*", read: ".*" });
    }
  });

  it("shows a user the virtual hosts that it may see", () =>
    using(open({ user: "developer" }), async (session) => {
      assert.equal(facts((await session.rights?.(NEVER)) ?? []).User, "developer");
      const labels = (await allRows(session, TOP)).map(({ label }) => label);
      assert.deepEqual(labels, ["/"]);
      await assert.rejects(allRows(session, child(TOP, "reports", "queues")), { code: "denied" });
    }));

  it("tells a wrong password from a user who may not use the management API", async () => {
    await assert.rejects(open({}, "not the password"), { code: "authentication" });
    await assert.rejects(open({ user: "program" }), { code: "denied", message: /needs the tag/ });
  });

  it("names the field that makes a certificate acceptable", async () => {
    const url = `https://127.0.0.1:${server().tlsPort}`;
    await assert.rejects(open({ ca: "" }), { message: /“ca”/ });
    await assert.rejects(open({ url }), { message: /“serverName”/ });
    await using(open({ url, serverName: "localhost" }), (session) => session.check(NEVER));
  });

  it("publishes and moves messages with TLS, too", async () => {
    await connected(server(), async (channel) => {
      for (const queue of ["here", "there"]) await channel.assertQueue(queue);
    });
    await using(open(), async (session) => {
      const editor = new SessionEditor(session);
      await editor.do("publish", queueAt("here"), { content: "x" });
      const outcome = await editor.do("move", queueAt("here"), { to: "there" });
      assert.deepEqual(told(outcome), ["Moved 1 message to there."]);
    });
  });
}

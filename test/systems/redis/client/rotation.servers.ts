// @needs own:redis

import assert from "node:assert/strict";
import type { Socket } from "node:net";
import type { Redis } from "ioredis";
import type { Dial } from "../../../../src/core/contract/server";
import { openDeployment } from "../../../../src/systems/redis/client/connect";
import { redis } from "../../../../src/systems/redis/system";
import { fieldsOf, said, tested } from "../../../connections/connection-test/tested";
import { NEVER, sessionContext } from "../../../support/session";
import { assertSurvivesRotation } from "../../kit/rotation";
import { database } from "../opened";
import { type OwnServer, ownServer, writer } from "../own-server";

describe("a Redis whose password changes", () => {
  let server: OwnServer;
  let admin: Redis;
  const setPassword = (password: string) => admin.config("SET", "requirepass", password);

  before(async () => {
    server = await ownServer();
    admin = writer(server);
    await setPassword("initial");
    await admin.auth("initial");
  });

  after(async () => {
    admin?.disconnect();
    await server?.stop();
  });

  it("is read and edited through a host map with the current password", async () => {
    let edits = 0;
    await assertSurvivesRotation({
      system: redis,
      values: { url: `redis://localhost:${server.port}` },
      port: server.port,
      setPassword,
      async use(session) {
        await session.check(NEVER);
        const answers = { name: `key-${edits++}`, type: "string", value: Buffer.from("v") };
        const plan = await session.edits?.plan("setKey", [database(0)], answers, NEVER);
        await plan?.apply(() => {}, NEVER);
        assert.equal(await admin.get(answers.name), "v");
      },
    });
  });

  it("has Test Connection blame the command for a wrong password", async () => {
    const login = (await tested(redis, { url: server.url, passwordCommand: ["echo", "outdated"] })).at(-1);
    assert.match(said(login), /rejected.*comes from “passwordCommand”/);
    assert.equal(fieldsOf(login)[0], "passwordCommand");
  });

  /** Connects, then changes the password and ends the login, while the socket stays open. */
  async function expired(permits?: () => () => void) {
    const secrets = { password: "token-one" };
    const context = sessionContext({}, { secrets });
    const sockets: Socket[] = [];
    const dial: Dial = async (...request) => {
      const socket = await context.dial(...request);
      sockets.push(socket);
      return socket;
    };
    await setPassword(secrets.password);
    const { node } = await openDeployment({ url: server.url }, { ...context, dial }, NEVER, permits);
    secrets.password = "token-two";
    await setPassword(secrets.password);
    await logOut(sockets[0] ?? assert.fail());
    return { node, sockets };
  }

  it("gets one new login for all reads that meet NOAUTH", async () => {
    const { node, sockets } = await expired();
    const replies = await Promise.all([1, 2, 3].map(() => node.call(0, ["PING"], NEVER)));
    node.close();
    assert.deepEqual(replies.map(String), ["PONG", "PONG", "PONG"]);
    assert.equal(sockets.length, 2);
  });

  it("does not get a command of an edit again after NOAUTH", async () => {
    const { node, sockets } = await expired(() => () => {});
    await assert.rejects(node.call(0, ["SET", "k", "v"], NEVER), { code: "authentication" });
    node.close();
    assert.equal(sockets.length, 1);
  });
});

/** RESET ends a login as an expired token does. The client must not see its reply. */
async function logOut(socket: Socket): Promise<void> {
  const listeners = socket.listeners("data") as ((chunk: Buffer) => void)[];
  await new Promise((resolve) => socket.removeAllListeners("data").once("data", resolve).write("RESET\r\n"));
  for (const listener of listeners) socket.on("data", listener);
}

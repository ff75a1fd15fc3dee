// @needs own:redis @gate

import assert from "node:assert/strict";
import type { Suggestion } from "../../../src/core/contract/system";
import { NEVER } from "../../support/session";
import { keyAt, withSession } from "./opened";
import { type OwnServer, ownServer, writer } from "./own-server";

describe("the keys that Redis suggests for a name without a database", () => {
  let server: OwnServer;

  before(async () => {
    server = await ownServer();
    const client = writer(server);
    try {
      await client.set("invoice:770", "1");
      await client.acl("SETUSER", "carts", "on", ">secret", "~cart:*", "+@all");
      await client.acl("SETUSER", "home", "on", ">secret", "~*", "+@all", "-select");
      await client.acl("SETUSER", "blind", "on", ">secret", "~*", "+@all", "-info");
      await client.select(3);
      await client.set("invoice:77", "2");
      await client.select(5);
      await client.set("cart:1", "3");
    } finally {
      client.disconnect();
    }
  });

  after(() => server?.stop());

  const suggest = (typed: string, user?: string, db = 0): Promise<readonly Suggestion[] | undefined> =>
    withSession(
      { url: `redis://127.0.0.1:${server.port}/${db}`, ...(user && { user }) },
      user ? { secrets: { password: "secret" } } : {},
      async (session) => session.suggest?.("goToKey", typed, NEVER),
    );
  const LONGER = { label: "invoice:770", address: keyAt(0, "invoice:770") };

  it("begin with that whole name in other databases", async () => {
    assert.deepEqual(await suggest("invoice:77"), [{ label: "3/invoice:77", address: keyAt(3, "invoice:77") }, LONGER]);
    assert.deepEqual(await suggest("invoice:770", undefined, 3), [{ ...LONGER, label: "0/invoice:770" }]);
  });

  it("stay in a database that is named", async () => {
    assert.deepEqual(await suggest("0/invoice:77"), [{ ...LONGER, label: "0/invoice:770" }]);
  });

  it("include no key that a restricted user cannot check", async () => {
    assert.deepEqual(await suggest("absent", "carts"), []);
    assert.deepEqual(await suggest("cart:1", "carts"), [{ label: "5/cart:1", address: keyAt(5, "cart:1") }]);
    assert.deepEqual(await suggest("invoice:77", "home"), [LONGER]);
    assert.deepEqual(await suggest("invoice:77", "blind"), [LONGER]);
  });
});

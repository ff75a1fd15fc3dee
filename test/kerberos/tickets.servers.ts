// @needs kerberos

import assert from "node:assert/strict";
import { once } from "node:events";
import { stat } from "node:fs/promises";
import { createServer, type Socket } from "node:net";
import { verbatim } from "../../src/core/text";
import { startContext } from "../../src/systems/kit/kerberos/security-context";
import { NEVER, sessionContext } from "../support/session";
import { useRealm } from "./realm";

describe("a Kerberos login", () => {
  const realm = useRealm(["HTTP/localhost"]);
  const login = ({ name = "HTTP", timeout = 60_000, signal = NEVER } = {}) =>
    startContext(
      sessionContext({}, { loadKerberos: realm.loadKerberos, timeout }),
      { name, host: "localhost", alternative: verbatim("") },
      signal,
    );

  it("asks for kinit without a ticket, and works after it", async () => {
    realm.kdc.kdestroy();
    await assert.rejects(login(), { code: "authentication", message: /^You have no Kerberos ticket\..*Run kinit/ });
    await realm.kdc.kinit();
    await login();
    assert.match(await realm.kdc.run("klist"), /HTTP\/localhost/);
  });

  it("asks for kinit when the ticket has expired", async () => {
    await realm.kdc.expireTicket();
    await assert.rejects(login(), { code: "authentication", message: /^Your Kerberos ticket has expired.*Run kinit/ });
  });

  it("names an unknown service principal", async () => {
    await assert.rejects(login({ name: "other" }), /does not know the service other\/localhost.*full host name/);
  });

  it("explains clock skew", async () => {
    realm.kdc.skewClock(3_600);
    await assert.rejects(login(), /clock differs too much.*Synchronize/);
  });

  it("blames a KDC that is down", async () => {
    await realm.kdc.stop();
    await assert.rejects(login(), { code: "unavailable", message: /KDC did not respond.*Cannot contact any KDC/ });
  });

  it("gives up on a silent KDC, and blocks only one thread", async () => {
    await realm.kdc.stop();
    const sockets: Socket[] = [];
    const silent = createServer((socket) => sockets.push(socket)).listen(realm.kdc.port, "127.0.0.1");
    try {
      await once(silent, "listening");
      const first = new AbortController();
      const canceled = assert.rejects(login({ signal: first.signal }), { code: "cancelled" });
      await once(silent, "connection");
      first.abort();
      await canceled;
      const timesOut = () => assert.rejects(login({ timeout: 400 }), /KDC did not respond/);
      await Promise.all(Array.from({ length: 12 }, timesOut));
      await stat(__filename);
      assert.equal(sockets.length, 1);
    } finally {
      silent.close();
      for (const socket of sockets) socket.destroy();
    }
    await realm.kdc.start();
    await login();
  });
});

// @needs proxies

import assert from "node:assert/strict";
import { type RunningProxy, startProxy } from "../../../dev/servers/access/proxy";
import { freePort } from "../../../dev/servers/process";
import { Dialer } from "../../../src/connections/dialer/dialer";
import type { EditorProxy } from "../../../src/connections/dialer/route";
import { HttpTransport } from "../../../src/systems/kit/http/transport";
import { NEVER } from "../../support/session";
import { exchange, type FarServer, startFarServer } from "./far-server";

const login = { user: "alice", password: "proxy-secret-1" };

const dialerFor = (proxy: string, password?: string, editor?: EditorProxy) =>
  new Dialer({ proxy }, async () => password, { timeout: () => 30_000, editorProxy: async () => editor }, NEVER);

for (const protocol of ["http", "socks5"] as const)
  describe(`a ${protocol} proxy`, () => {
    let proxy: RunningProxy;
    let far: FarServer;

    before(async () => {
      [proxy, far] = [await startProxy(protocol, { login }), await startFarServer()];
    });
    after(async () => {
      far?.stop();
      await proxy?.stop();
    });

    it("logs in, resolves the name, and keeps the server's greeting", async () => {
      const { dial } = dialerFor(proxy.url, login.password);
      for (let round = 0; round < 5; round++) assert.equal(await exchange(await dial(far, NEVER)), "hello world");
    });

    it("names the field for a missing or wrong login, and does not repeat it", async () => {
      await assert.rejects(dialerFor(proxy.url.replace("alice@", "")).dial(far, NEVER), {
        code: "authentication",
        field: "proxy",
      });
      const dialer = dialerFor(proxy.url, "not-the-secret");
      const attempt = () => dialer.dial(far, NEVER).catch((error) => error);
      const failure = await attempt();
      assert.equal(failure.field, "proxyPassword");
      assert.equal(await attempt(), failure);
      dialer.allowRetry();
      assert.notEqual(await attempt(), failure);
    });

    it("tells a dead server from a dead proxy, and never connects directly", async () => {
      const [port, before] = [await freePort(), far.accepted()];
      await assert.rejects(
        dialerFor(proxy.url, login.password).dial({ ...far, port }, NEVER),
        /cannot be reached through the proxy/,
      );
      const near = { ...far, host: "127.0.0.1" };
      await assert.rejects(dialerFor(`${protocol}://127.0.0.1:${port}`).dial(near, NEVER), {
        code: "refused",
        field: "proxy",
      });
      await assert.rejects(dialerFor(`${protocol}//typo`).dial(near, NEVER), { code: "invalid", field: "proxy" });
      assert.equal(far.accepted(), before);
    });

    it("reports a server that is no proxy", async () => {
      const dialThrough = ({ port }: FarServer) => dialerFor(`${protocol}://127.0.0.1:${port}`).dial(far, NEVER);
      // Node 26 reports a greeting that arrives before an HTTP request as a closed connection.
      await assert.rejects(dialThrough(far), { message: /^Could not connect to .*proxy/, field: "proxy" });
      // The echo of a SOCKS request would be a valid response.
      const other = await startFarServer(protocol === "http" ? "" : "hello ");
      await assert.rejects(dialThrough(other).finally(other.stop), { code: "protocol", field: "proxy" });
    });

    it("applies only to HTTP if it is the editor's", async () => {
      const dialer = dialerFor("", undefined, { url: proxy.url.replace("@", `:${login.password}@`) });
      assert.equal(await dialer.routeTo(far), undefined);
      const https = { ...far, isHttp: true, tls: {} };
      assert.equal(await exchange(await dialer.open(https, NEVER)), "hello world");
      await assert.rejects(dialer.open({ ...https, port: await freePort() }, NEVER), /VS Code's proxy.*http\.noProxy/);
    });

    if (protocol === "http")
      it("is named if it rejects the editor's login for a forwarded request", async () => {
        const { dial } = dialerFor("", undefined, { url: proxy.url.replace("@", ":bad-71c@") });
        const request = { destination: far, method: "GET", target: "/", operation: "GET" };
        await assert.rejects(
          new HttpTransport({ dial }).send(request, NEVER, async () => {}),
          /VS Code's proxy/,
        );
      });

    if (protocol === "http")
      it("lets the editor answer a challenge", async () => {
        const authenticate = async ([challenge]: readonly string[]) =>
          `${challenge?.split(" ")[0]} ${btoa(`alice:${login.password}`)}`;
        const dialer = dialerFor("", undefined, { url: `http://127.0.0.1:${proxy.port}`, authenticate });
        assert.equal(await exchange(await dialer.open({ ...far, isHttp: true, tls: {} }, NEVER)), "hello world");
      });
  });

import assert from "node:assert/strict";
import { EventEmitter, once } from "node:events";
import type { Destination, Dial } from "../../../../src/core/contract/server";
import { verbatim } from "../../../../src/core/text";
import { withForwardProxy } from "../../../../src/systems/kit/connection/forward-proxy";
import { readBody } from "../../../../src/systems/kit/http/body";
import { type HttpRequest, HttpTransport } from "../../../../src/systems/kit/http/transport";
import { NEVER, sessionContext } from "../../../support/session";
import { webServers } from "./web-servers";

describe("the HTTP transport", () => {
  const serve = webServers();
  const direct = sessionContext().dial;

  function client({ host, port }: Destination, dial: Dial = direct, maxSockets = 1) {
    const transport = new HttpTransport({ dial }, { maxSockets });
    const get = { destination: { host, port }, method: "GET", target: "/a?b", operation: "GET" };
    const send = (request: Partial<HttpRequest> = {}, signal = NEVER) =>
      transport.send({ ...get, ...request }, signal, (response) => readBody(response, 10, verbatim("It")).then(String));
    return { send, close: () => transport.close() };
  }

  it("counts sockets that are still being dialed against its limit, and reuses them", async () => {
    const server = await serve((_, response) => response.end("ok"));
    const { send } = client(server, direct, 3);
    assert.deepEqual(await Promise.all(Array.from({ length: 40 }, () => send())), Array(40).fill("ok"));
    assert.equal(server.sockets.length, 3);
  });

  it("repeats a GET on a stale socket once, and never a change", async () => {
    let count = 0;
    const server = await serve(({ socket }, response) => (count++ ? socket.destroy() : response.end()));
    const { send } = client(server);
    await send();
    await assert.rejects(send({ method: "PUT" }), { code: "ECONNRESET" });
    await assert.rejects(send(), { code: "ECONNRESET" });
    const seen = server.requests.map(({ method, socket }) => `${method} ${server.sockets.indexOf(socket)}`);
    assert.deepEqual(seen, ["GET 0", "PUT 1", "GET 0", "GET 2"]);
  });

  it("still works after an oversized body, an invalid header and an invalid path", async () => {
    const { send } = client(await serve(({ url }, response) => response.end(url)));
    await assert.rejects(send({ target: "/longer-than-ten" }), { code: "tooLarge" });
    await assert.rejects(send({ headers: { authorization: "a\nb" } }), { code: "ERR_INVALID_CHAR" });
    await assert.rejects(send({ target: "/a b" }), { code: "ERR_UNESCAPED_CHARACTERS" });
    assert.equal(await send(), "/a?b");
  });

  it("ends a waiting request and a pending dial when they are canceled, or when it closes", async () => {
    const dials = new EventEmitter();
    const { send, close } = client(await serve(() => {}), async (_, signal) => {
      dials.emit("dial", signal);
      await once(signal, "abort");
      throw new Error("dial aborted");
    });
    const [first, second] = [new AbortController(), new AbortController()];
    const [dialing, waiting, last] = [send({}, first.signal), send({}, second.signal), send()];
    const [signal] = await once(dials, "dial");
    second.abort();
    await assert.rejects(waiting, { name: "AbortError" });
    assert.equal(signal.aborted, false);
    first.abort();
    await Promise.all([assert.rejects(dialing, /aborted/), once(dials, "dial")]);
    close();
    await assert.rejects(last, { code: "ECONNRESET" });
  });

  it("keeps no socket for a request after it was closed", async () => {
    const { send, close } = client(await serve(({ headers }, response) => response.end(headers.connection)));
    assert.equal(await send(), "keep-alive");
    close();
    assert.equal(await send(), "close");
  });

  it("sends the Host of the URL, not the dialed address", async () => {
    const server = await serve((_, response) => response.end());
    const { send } = client(server);
    for (const authority of [undefined, { host: "web.test", port: 80 }, { host: "::1", port: 443 }])
      await send({ authority });
    assert.deepEqual(
      server.requests.map(({ headers }) => headers.host),
      [server.hostPort, "web.test", "[::1]:443"],
    );
  });

  it("sends absolute URLs to a forwarding proxy, and names it in errors that are not the server's", async () => {
    let [status, type] = [503, "application/json"];
    const server = await serve((_, response) => response.writeHead(status, { "content-type": type }).end("{}"));
    const proxy = { name: verbatim("the proxy"), fix: verbatim("See http.noProxy."), authorization: "Basic eA==" };
    const dial: Dial = async (_, signal) => withForwardProxy(await direct(server, signal), proxy);
    const { send } = client({ host: "web.test", port: 9870 }, dial);
    assert.equal(await send(), "{}");
    type = "text/html";
    for (status of [403, 407, 500, 503]) await assert.rejects(send(), /web.test:9870 through the proxy.*http.noProxy/);
    const seen = server.requests.map(({ url, headers }) => `${url} ${headers["proxy-authorization"]}`);
    assert.deepEqual(seen, Array(5).fill("http://web.test:9870/a?b Basic eA=="));
  });
});

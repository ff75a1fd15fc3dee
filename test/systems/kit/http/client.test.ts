import assert from "node:assert/strict";
import type { Values } from "../../../../src/core/contract/system";
import { EDITING, LOOKING } from "../../../../src/systems/rabbitmq/allowed";
import { createApi, openAmqp } from "../../../../src/systems/rabbitmq/client/connect";
import { facts, NEVER, sessionContext } from "../../../support/session";
import { openedRegistry } from "../../kafka/registry/opened";
import { basic, webServers } from "./web-servers";

describe("the HTTP client", () => {
  const serve = webServers();

  function rabbit(values: Values, secret = async () => "fixed") {
    const api = createApi([...LOOKING, ...EDITING], values, { ...sessionContext(values), secret });
    return { api, get: () => api.object("GET /api/overview", [], NEVER) };
  }

  it("keeps a secret until it is rejected, and then fetches one for all requests", async () => {
    let [valid, fetched] = [1, 0];
    const { url, requests } = await serve(({ headers }, response) =>
      response.writeHead(headers.authorization === basic(`ann:pw${valid}`) ? 200 : 401).end("{}"),
    );
    const { get } = rabbit({ url, user: "ann" }, async () => `pw${++fetched}`);
    for (valid of [1, 1, 2, 2]) await Promise.all(Array.from({ length: 8 }, get));
    assert.equal(fetched, 2);
    valid = 0;
    requests.length = 0;
    await assert.rejects(get(), { code: "authentication" });
    assert.equal(requests.length, 2);
  });

  it("does not repeat a wrong password", async () => {
    const { url, requests } = await serve((_, response) => response.writeHead(401).end());
    await assert.rejects(rabbit({ url, user: "ann" }).get(), { code: "authentication", field: "password" });
    assert.equal(requests.length, 1);
  });

  it("repeats a GET to RabbitMQ once after a 500, but no change, and does not blame the URL", async () => {
    const statuses = [500, 200];
    const { url, requests } = await serve((_, response) => response.writeHead(statuses.shift() ?? 500).end("{}"));
    const { api, get } = rabbit({ url });
    await get();
    await assert.rejects(get(), /could not process the request\. HTTP 500\. Try again.*log\.$/);
    await assert.rejects(api.send("DELETE /api/queues/{vhost}/{queue}", ["/", "a"], NEVER), { code: "unavailable" });
    assert.deepEqual(
      requests.map(({ method }) => method),
      ["GET", "GET", "GET", "GET", "DELETE"],
    );
  });

  it("maps RabbitMQ's management API and the AMQP port that it reports", async () => {
    const web = await serve((_, response) => response.end('{"listeners":[{"protocol":"amqp","port":5673}]}'));
    const amqp = await serve(() => {});
    const hostMap = { "mq.test:15672": web.hostPort, "mq.test:5673": amqp.hostPort };
    const values = { url: "http://mq.test:15672", hostMap };
    await assert.rejects(openAmqp(rabbit(values).api, "/", values, sessionContext(values), NEVER), { name: "Failure" });
    assert.equal(web.requests[0]?.headers.host, "mq.test:15672");
    assert.equal(amqp.sockets.length, 1);
  });

  it("checks the registry's login with the output of its own command", async () => {
    const { url } = await serve(({ headers }, response) =>
      response.writeHead(headers.authorization === "Bearer 42" ? 200 : 401).end("{}"),
    );
    const check = (script: string) =>
      openedRegistry({ "registry.url": url, "registry.passwordCommand": [process.execPath, "-p", script] }).checkLogin(
        NEVER,
      );
    assert.deepEqual(facts(await check("'42'")), { "Schema registry": "schemas can be read" });
    await assert.rejects(check("'41'"), { code: "authentication", field: "registry.passwordCommand" });
  });
});

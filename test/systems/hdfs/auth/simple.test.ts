import assert from "node:assert/strict";
import type { Session, Values } from "../../../../src/core/contract/system";
import { hdfs } from "../../../../src/systems/hdfs/system";
import { NEVER, openSystem, using } from "../../../support/session";
import { basic, webServers } from "../../kit/http/web-servers";
import { redirectingTo, sendException } from "../fake";
import { at } from "../opened";

describe("an HDFS login", () => {
  const serve = webServers();
  const open = (values: Values, secrets: Record<string, string>) =>
    openSystem(hdfs, "hdfs", { user: "ann", ...values }, { secrets });
  const read = async (session: Session) =>
    Buffer.from((await session.read(at("f"), { offset: 0, length: 10 }, NEVER)).bytes).toString();

  /** Like Knox, it checks the password only without a valid session. */
  async function gateway(dataNode?: string) {
    const state = { password: "first", session: "none", logins: 0 };
    const server = await serve((request, response) => {
      const { cookie, authorization, host } = request.headers;
      if (cookie !== state.session) {
        state.logins++;
        if (authorization !== basic(`ann:${state.password}`))
          return response.writeHead(401, { "www-authenticate": 'BASIC realm="application"' }).end();
        state.session = `KNOXSESSIONID=s${state.logins}`;
        response.setHeader("set-cookie", [`${state.session}; HttpOnly`, "rememberMe=deleteMe; Max-Age=0"]);
      }
      return redirectingTo(() => dataNode ?? `http://${host}/gateway/default`)(request, response);
    });
    return { state, hostPort: server.hostPort, url: `${server.url}/gateway/default` };
  }

  it("reuses the gateway's session, also for its data, and survives a new password", async () => {
    const { state, hostPort } = await gateway();
    const secrets = { password: "first" };
    const values = { url: "http://knox.test:8443/gateway/default", hostMap: { "knox.test:8443": hostPort } };
    await using(open(values, secrets), async (session) => {
      assert.equal(await read(session), "0123456789");
      assert.equal(state.logins, 1);
      secrets.password = "second";
      Object.assign(state, secrets, { session: "expired" });
      assert.equal(await read(session), "0123456789");
      assert.equal(state.logins, 3);
    });
  });

  it("sends neither password nor cookie to another origin on the same host", async () => {
    const dataNode = await serve(redirectingTo(() => ""));
    const { url } = await gateway(dataNode.url);
    assert.equal(await using(open({ url }, { password: "first" }), read), "0123456789");
    const names = new Set(dataNode.requests.flatMap(({ headers }) => Object.keys(headers)));
    assert.deepEqual([...names].sort(), ["accept", "connection", "host"]);
  });

  it("tries a wrong password once", async () => {
    const { url, state } = await gateway();
    await assert.rejects(open({ url }, { password: "bad-71c" }), { code: "authentication", field: "password" });
    assert.equal(state.logins, 1);
  });

  it("gives the advice that matches the challenge", async () => {
    for (const [challenge, advice] of [
      ['Basic realm="a, negotiate"', /Check “user” and “password” in the connection\.$/],
      ["Negotiate", /Kerberos\. Set "auth": "kerberos" in the connection and run kinit/],
      ['Negotiate, Basic realm="a"', /“password” in the connection, or set "auth": "kerberos"/],
    ] as const) {
      const { url } = await serve((_, response) => response.writeHead(401, { "www-authenticate": challenge }).end());
      await assert.rejects(open({ url }, {}), advice);
    }
  });

  it("runs the token command again only after its token has expired", async () => {
    const tokens = new Set<string | null>();
    let expired = new Set(tokens);
    const { url } = await serve((request, response) => {
      const token = new URLSearchParams(request.url).get("delegation");
      tokens.add(token);
      if (expired.has(token)) sendException(response, 403, "InvalidToken", "token is expired");
      else redirectingTo(() => "")(request, response);
    });
    await using(open({ url, tokenCommand: [process.execPath, "-p", "crypto.randomUUID()"] }, {}), async (session) => {
      await session.find(at("f"), NEVER);
      expired = new Set(tokens);
      for (const name of ["f", "g"]) assert.equal((await session.find(at(name), NEVER))?.label, name);
      assert.equal(tokens.size, 2);
    });
  });
});

import assert from "node:assert/strict";
import type { ServerResponse } from "node:http";
import type { Session } from "../../src/core/contract/system";
import { hdfs } from "../../src/systems/hdfs/system";
import { openSystem, using } from "../support/session";
import { find, read } from "../systems/hdfs/failure-with";
import { type Fake, type Handler, sendBytes, sendException, sendJson, startFake } from "../systems/hdfs/fake";

const COOKIE = 'hadoop.auth="u=alice&p=alice@CORP.TEST&t=kerberos&e=1&s=c2lnbmF0dXJl"';
const TOKEN = "KgAFYWxpY2UFYWxpY2UAigGb";
const CONTENT = "0123456789";

describe("Kerberos at an unusual WebHDFS server", () => {
  const fakes: Fake[] = [];
  let logins = 0;
  afterEach(() => Promise.all(fakes.splice(0).map((fake) => fake.close())));

  async function serve(handlers: Record<string, Handler>): Promise<string> {
    const ROOT: Handler = (_, response) =>
      sendJson(response.setHeader("set-cookie", COOKIE), { FileStatus: { pathSuffix: "", type: "DIRECTORY" } });
    const fake = await startFake({ ROOT, ...handlers });
    fakes.push(fake);
    return fake.url;
  }

  async function open(handlers: Record<string, Handler>): Promise<Session> {
    logins = 0;
    const client = { step: async () => btoa(`ticket ${++logins}`) };
    const loadKerberos = () => ({ GSS_MECH_OID_KRB5: 9, initializeClient: async () => client });
    return openSystem(hdfs, "hdfs", { url: await serve(handlers), auth: "kerberos" }, { loadKerberos });
  }

  const redirectTo =
    (dataNode: string): Handler =>
    (_, response) =>
      sendJson(response, { Location: `${dataNode}/webhdfs/v1/f?op=OPEN&delegation=${TOKEN}` });

  it("logs in once while the cookie is valid", async () => {
    await using(open({}), (session) => Promise.all([find(session), find(session)]));
    assert.equal(logins, 1);
  });

  it("gives a DataNode only the token, and redacts token and cookie", async () => {
    const dataNode = await serve({
      OPEN: ({ headers }, response) =>
        sendException(response, 500, "IOException", `${headers.cookie} ${headers.authorization} ${TOKEN} ${COOKIE}`),
    });
    await assert.rejects(using(open({ OPEN: redirectTo(dataNode) }), read), /undefined undefined ••• hadoop.auth=•••/);
  });

  it("lets waiting reads continue when the first one fails", async () => {
    const redirect = redirectTo(await serve({ OPEN: (_, response) => sendBytes(response, CONTENT) }));
    let requests = 0;
    const OPEN: Handler = (request, response) =>
      requests++ ? redirect(request, response) : sendException(response, 403, "AccessControlException", "denied");
    const results = await using(open({ OPEN }), (session) => Promise.allSettled([1, 2, 3].map(() => read(session))));
    assert.deepEqual(results.map(({ status }) => status).sort(), ["fulfilled", "fulfilled", "rejected"]);
  });

  it("reads in parallel through a gateway that issues no token", async () => {
    const pending: ServerResponse[] = [];
    const OPEN: Handler = (_, response) => {
      response.writeHead(200, { "content-type": "application/octet-stream" }).flushHeaders();
      if (pending.push(response) === 3) for (const each of pending) each.end(CONTENT);
    };
    await using(open({ OPEN }), (session) => Promise.all([1, 2, 3].map(() => read(session))));
    assert.equal(pending.length, 3);
  });

  it("recognizes clock skew by the date of a rejection", async () => {
    const date = new Date(Date.now() + 3_600_000).toUTCString();
    await assert.rejects(open({ ROOT: (_, response) => response.writeHead(403, { date }).end() }), /clock differs/);
  });

  it("does not blame an accepted ticket for a missing permission", async () => {
    const ROOT: Handler = (_, response) => response.writeHead(403, { "set-cookie": COOKIE }).end();
    await assert.rejects(open({ ROOT }), { code: "denied" });
  });

  it("offers a delegation token if the editor has no module", async () => {
    const opening = openSystem(hdfs, "hdfs", { url: await serve({}), auth: "kerberos" }, {});
    await assert.rejects(opening, /Kerberos module is missing.*delegation token/);
  });
});

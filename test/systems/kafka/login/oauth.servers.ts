// @needs own:kafka

import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { BROKER_HOST, startTokenBroker } from "../../../../dev/servers/access/token-broker";
import {
  CLIENT_ID,
  CLIENT_SECRET,
  startTokenServer,
  type TokenServer,
} from "../../../../dev/servers/access/token-server";
import { stopKafka } from "../../../../dev/servers/kafka";
import { SentLog } from "../../../../src/core/contract/sent";
import type { Values } from "../../../../src/core/contract/system";
import { withoutSecrets } from "../../../../src/core/secrets/known-secrets";
import { oauthTokens } from "../../../../src/systems/kafka/login/client-credentials";
import { NEVER, sessionContext } from "../../../support/session";
import { opened, withSession } from "../opened";

const SHORT_SECONDS = 4;

describe("a broker that checks OAuth tokens", () => {
  const dir = mkdtempSync(join(tmpdir(), "kafka-oauth-"));
  const secrets = { "oauth.clientSecret": CLIENT_SECRET };
  let tokens: TokenServer;
  let listener: Values;
  let values: Values;

  before(async () => {
    tokens = await startTokenServer();
    const { oauthPort } = await startTokenBroker(".local/lib", dir, tokens.issuer);
    const broker = `${BROKER_HOST}:${oauthPort}`;
    listener = { brokers: [broker], hostMap: { [broker]: `127.0.0.1:${oauthPort}` }, sasl: "oauthbearer" };
    values = { ...listener, "oauth.tokenUrl": `${tokens.issuer}/token`, "oauth.clientId": CLIENT_ID };
  });
  afterEach(() => {
    tokens.seconds = 3_600;
  });
  after(async () => {
    tokens?.stop();
    await stopKafka(dir);
    rmSync(dir, { recursive: true, force: true });
  });

  it("accepts client credentials with a scope and extensions", async () => {
    const more = { "oauth.scope": "read", "oauth.extensions": { logicalCluster: "lkc-1" } };
    await withSession({ ...values, ...more }, { secrets }, (session) => session.check(NEVER));
    assert.deepEqual(tokens.issued.map(withoutSecrets), ["•••"]);
  });

  it("gets a new token on the same socket after an expiry", async () => {
    tokens.seconds = SHORT_SECONDS;
    const [sent, logged] = [new SentLog(), [] as string[]];
    await withSession(values, { secrets, sent, log: (line) => logged.push(line) }, async (session) => {
      tokens.seconds = 3_600;
      await sleep(SHORT_SECONDS * 1_000);
      const before = sent.total;
      await Promise.all([session.check(NEVER), session.check(NEVER)]);
      const operations = sent.after(before).map(({ operation }) => operation.split(" ")[0]);
      assert.deepEqual(
        operations.filter((name) => /^(POST|Sasl)/.test(name ?? "")),
        ["SaslHandshake", "POST", "SaslAuthenticate"],
      );
      assert.equal(operations[0], "SaslHandshake");
      assert.deepEqual(logged, []);
    });
  });

  it("explains an expired stored token at every call, and recovers with a new one", async () => {
    const issue = () => oauthTokens(values, sessionContext(values, { secrets }), NEVER).get();
    const lasting = await issue();
    tokens.seconds = SHORT_SECONDS;
    const stored = { token: await issue() };
    await withSession(listener, { secrets: stored }, async (session) => {
      await sleep(SHORT_SECONDS * 1_000);
      const expired = { code: "authentication", field: "token", message: /token may have expired/ };
      await assert.rejects(session.check(NEVER), expired);
      await assert.rejects(session.check(NEVER), expired);
      stored.token = lasting;
      await session.check(NEVER);
    });
  });

  it("names the field that is wrong", async () => {
    const wrong = { secrets: { "oauth.clientSecret": "not-the-secret" } };
    await assert.rejects(opened(values, wrong), { field: "oauth.clientSecret", message: /invalid_client/ });
    await assert.rejects(opened(values), { field: "oauth.clientSecret", message: /none is stored/ });
    for (const [field, value] of Object.entries({ "oauth.scope": "admin", "oauth.tokenUrl": `${tokens.issuer}/none` }))
      await assert.rejects(opened({ ...values, [field]: value }, { secrets }), { field });
  });

  it("is quoted with its mechanisms if the profile has another one", async () => {
    await assert.rejects(
      opened({ ...listener, sasl: "plain", user: "u" }, { secrets: { password: "unused-password" } }),
      {
        field: "sasl",
        message: /does not offer a login with PLAIN\. It offers OAUTHBEARER\. Set “sasl” to one of: oauthbearer\./,
      },
    );
  });
});

import assert from "node:assert/strict";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { inspect } from "node:util";
import type { MachineCredentials } from "../../../../src/core/contract/credentials";
import { withoutSecrets } from "../../../../src/core/secrets/known-secrets";
import { mskTokens, signToken } from "../../../../src/systems/kafka/login/msk-iam";
import { IS_WINDOWS } from "../../../support/platform";
import { NEVER, sessionContext } from "../../../support/session";

const KEYS = { accessKeyId: "AKIDMADEUP", secretAccessKey: "made-up/secret+key" };
const ENV = { AWS_ACCESS_KEY_ID: KEYS.accessKeyId, AWS_SECRET_ACCESS_KEY: KEYS.secretAccessKey };
const EXPORTED = {
  Version: 1,
  AccessKeyId: "ASIACLI",
  SecretAccessKey: "x9/cli-secret",
  SessionToken: "x9/cli-session",
};
const values = { "aws.region": "eu-west-1" };
const parameter = (token: string, name: string) =>
  new URL(Buffer.from(token, "base64url").toString()).searchParams.get(`X-Amz-${name}`) ?? "";

describe("MSK IAM tokens", () => {
  let dir: string;
  beforeEach(() => {
    dir = mkdtempSync(join(tmpdir(), "aws-"));
  });
  afterEach(() => rmSync(dir, { recursive: true }));

  /** Programs are looked up only in `dir`, so an installed AWS CLI never runs. */
  const machine: MachineCredentials = {
    run: (field, [program = "", ...args], signal) =>
      sessionContext().credentials.run(field, [join(dir, program), ...args], signal),
    loadKerberos: () => undefined,
  };
  function installAws(output: string): void {
    writeFileSync(join(dir, "aws.out"), output);
    if (IS_WINDOWS) writeFileSync(join(dir, "aws.cmd"), '@echo %*>>"%~dp0aws.calls"\r\n@type "%~dp0aws.out"\r\n');
    else writeFileSync(join(dir, "aws"), '#!/bin/sh\necho "$@" >> "$0.calls"\ncat "$0.out"\n', { mode: 0o755 });
  }
  const calls = () => readFileSync(join(dir, "aws.calls"), "utf8").replaceAll('"', "").trim().split("\n");

  // From botocore 1.45.8: SigV4QueryAuth(Credentials(…), "kafka-cluster", "eu-west-1", expires=900).add_auth(request)
  it("have the same signature as botocore's", () => {
    const signature = (sessionToken?: string) =>
      parameter(signToken("eu-west-1", { ...KEYS, sessionToken }, new Date("2026-12-25T13:08:36Z")).value, "Signature");
    assert.equal(signature(), "11338a5c516bca98debddd952f011500c5cf7cafdfeccf64f55192cfae630216");
    assert.equal(
      signature("made/up+session=token"),
      "df58488053377b7f4513cb75603c7b042265197db6122319257560455f6182f9",
    );
  });

  it("use the environment first", async () => {
    installAws(JSON.stringify(EXPORTED));
    const token = await mskTokens({ values }, machine, NEVER, ENV).get();
    assert.match(parameter(token, "Credential"), /^AKIDMADEUP\/\d{8}\/eu-west-1\/kafka-cluster\//);
    assert.ok(!existsSync(join(dir, "aws.calls")));
  });

  it("use the CLI for a named profile, and are redacted", async () => {
    installAws(JSON.stringify(EXPORTED, undefined, 2));
    const source = mskTokens({ values: { ...values, "aws.profile": "prod" } }, machine, NEVER, ENV);
    const token = await source.get();
    await source.get();
    assert.deepEqual(calls(), ["configure export-credentials --format=process --profile=prod"]);
    assert.equal(parameter(token, "Security-Token"), EXPORTED.SessionToken);
    for (const secret of [token, EXPORTED.SecretAccessKey, EXPORTED.SessionToken])
      assert.match(withoutSecrets(secret), /^•••/);
  });

  it("do not outlive their credentials", async () => {
    installAws(JSON.stringify({ ...EXPORTED, Expiration: new Date().toISOString() }));
    const source = mskTokens({ values }, machine, NEVER, {});
    await source.get();
    await source.get();
    assert.equal(calls().length, 2);
  });

  it("explain a missing CLI, and never repeat its output", async () => {
    const source = mskTokens({ values }, machine, NEVER, {});
    await assert.rejects(source.get(), { code: "authentication", message: /not found.*AWS CLI 2/ });
    installAws("hush-hush");
    await assert.rejects(source.get(), (error) => /returned no AWS/.test(`${error}`) && !/hush/.test(inspect(error)));
  });

  it("are refused to a workspace profile, also from the environment", () => {
    assert.throws(() => mskTokens({ values, foreign: { variables: [] } }, machine, NEVER, ENV), /own user settings/);
  });
});

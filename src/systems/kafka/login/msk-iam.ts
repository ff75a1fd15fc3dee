import { sign } from "aws4";
import { isRecord } from "../../../core/collections/is-record";
import type { MachineCredentials } from "../../../core/contract/credentials";
import type { Connection } from "../../../core/contract/system";
import { Failure, isFailure } from "../../../core/failure";
import { remembered } from "../../../core/secrets/known-secrets";
import { text } from "../../../core/text";
import { fieldText } from "../../kit/fields";
import { findAwsRegion } from "../connection/login-fields";
import type { TokenSource } from "./bearer";
import { sharedToken, type Token } from "./shared-token";

interface AwsCredentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
  /** milliseconds since 1970 */
  readonly expiresAt?: number;
}

const TOKEN_SECONDS = 900;

/** Tokens for MSK's IAM access control, which accepts them over OAUTHBEARER. */
export function mskTokens(
  { values, foreign }: Pick<Connection, "values" | "foreign">,
  machine: MachineCredentials,
  closed: AbortSignal,
  env: NodeJS.ProcessEnv = process.env,
): TokenSource {
  // A token names no cluster: whoever receives it can use it at every cluster of the user in that region.
  if (foreign)
    throw new Failure({
      code: "authentication",
      what: text("Only profiles in your own user settings may use your AWS credentials."),
      fix: text("Copy the profile to your user settings."),
    });
  const profile = fieldText(values["aws.profile"]);
  const request = async () => {
    const credentials = (profile ? undefined : fromEnvironment(env)) ?? (await fromCli(profile, machine, closed));
    remembered(credentials.secretAccessKey);
    remembered(credentials.sessionToken);
    return signToken(findAwsRegion(values) ?? "", credentials, new Date());
  };
  const fix = text("Check the region, and that your AWS credentials are current and allow kafka-cluster:Connect.");
  return { ...sharedToken(request), advice: { fix, field: "aws.profile" } };
}

/** The token is a presigned URL. Nothing is sent to it. */
export function signToken(region: string, credentials: AwsCredentials, now: Date): Token {
  const date = now.toISOString().replace(/[-:]|\.\d+/g, "");
  const host = `kafka.${region}.amazonaws.com`;
  const query = `/?Action=kafka-cluster%3AConnect&X-Amz-Expires=${TOKEN_SECONDS}&X-Amz-Date=${date}`;
  const { path } = sign({ host, path: query, service: "kafka-cluster", region, signQuery: true }, credentials);
  return {
    value: Buffer.from(`https://${host}${path}&User-Agent=cluster-observer`).toString("base64url"),
    lifetimeMs: Math.min(TOKEN_SECONDS * 1_000, (credentials.expiresAt ?? Number.POSITIVE_INFINITY) - now.getTime()),
  };
}

function fromEnvironment(env: NodeJS.ProcessEnv): AwsCredentials | undefined {
  const {
    AWS_ACCESS_KEY_ID: accessKeyId,
    AWS_SECRET_ACCESS_KEY: secretAccessKey,
    AWS_SESSION_TOKEN: sessionToken,
  } = env;
  return accessKeyId && secretAccessKey ? { accessKeyId, secretAccessKey, sessionToken } : undefined;
}

async function fromCli(profile: string | undefined, machine: MachineCredentials, signal: AbortSignal) {
  const command = ["aws", "configure", "export-credentials", "--format=process"];
  const failure = (cause?: unknown) =>
    new Failure({
      code: "authentication",
      login: "renewable",
      what: text("“aws configure export-credentials” returned no AWS credentials."),
      why: isFailure(cause) ? cause.why : undefined,
      fix: text(
        "Run it in a terminal to see why: it needs AWS CLI 2, and you may have to run “aws sso login”. Without “aws.profile”, AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY also work.",
      ),
      field: "aws.profile",
    });
  const output = await machine
    .run("aws.profile", profile ? [...command, `--profile=${profile}`] : command, signal)
    .catch((error: unknown) => Promise.reject(failure(error)));
  const credentials = parseExport(output);
  if (!credentials) throw failure();
  return credentials;
}

function parseExport(output: string): AwsCredentials | undefined {
  let parsed: unknown;
  try {
    parsed = JSON.parse(output);
  } catch {
    // The parser's message would quote the output.
    return undefined;
  }
  if (!isRecord(parsed)) return undefined;
  const { AccessKeyId: accessKeyId, SecretAccessKey: secretAccessKey, SessionToken, Expiration } = parsed;
  if (typeof accessKeyId !== "string" || typeof secretAccessKey !== "string") return undefined;
  const sessionToken = typeof SessionToken === "string" ? SessionToken : undefined;
  return { accessKeyId, secretAccessKey, sessionToken, expiresAt: Date.parse(String(Expiration)) || undefined };
}

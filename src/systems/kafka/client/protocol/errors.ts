import { Failure, type FailureCode } from "../../../../core/failure";
import { type Text, text, verbatim } from "../../../../core/text";
import { SEE_CURRENT_STATE } from "../../../../core/wording/advice";
import { serverWords } from "../../../kit/network-failure";
import names from "./error-names.json";
import { MalformedError } from "./schema";

/** Kafka's error codes that are handled here. */
export const ErrorCode = {
  none: 0,
  offsetOutOfRange: 1,
  unknownTopicOrPartition: 3,
  leaderNotAvailable: 5,
  notLeader: 6,
  replicaNotAvailable: 9,
  coordinatorLoading: 14,
  coordinatorNotAvailable: 15,
  notCoordinator: 16,
  invalidTopic: 17,
  topicDenied: 29,
  groupDenied: 30,
  clusterDenied: 31,
  unsupportedVersion: 35,
  securityDisabled: 54,
  storageError: 56,
  groupNotFound: 69,
  fencedLeaderEpoch: 74,
  unknownLeaderEpoch: 75,
  offsetNotAvailable: 78,
} as const;

/**
 * The name of an error code, such as `NOT_LEADER_OR_FOLLOWER`. An unknown code of a newer server is given as a number.
 */
export const errorName = (code: number): string =>
  code === -1 ? "UNKNOWN_SERVER_ERROR" : (names[code] ?? `error ${code}`);

export const KINDS_OF_ERRORS: readonly (readonly [FailureCode, readonly number[]])[] = [
  ["denied", [29, 30, 31, 53, 54, 65]],
  ["notFound", [3, 24, 69, 91, 100, 105]],
  ["authentication", [33, 34, 58, 61, 62, 66]],
  ["unsupported", [35, 43, 76, 114, 115]],
  ["invalid", [1, 17, 40, 42]],
  ["timeout", [7]],
  ["unavailable", [2, 5, 6, 8, 9, 13, 14, 15, 16, 27, 41, 51, 56, 57, 71, 72, 74, 75, 78, 89, 103, 116, 129]],
];

export const classifyError = (code: number, kinds = KINDS_OF_ERRORS): FailureCode =>
  kinds.find(([, codes]) => codes.includes(code))?.[0] ?? "unknown";

/** Explains an error code in a response. `what` names the subject, such as "The topic orders". */
export function responseFailure(errorCode: number, what: Text, message?: string): Failure {
  const code = classifyError(errorCode);
  const why = verbatim(message ? `${errorName(errorCode)}: ${message}` : errorName(errorCode));
  switch (code) {
    case "denied": {
      const fix = text("Ask for Describe and Read permissions on it, or use another user.");
      return new Failure({
        code,
        what: text("{0}: Kafka does not allow your user to do this.", what),
        why,
        fix,
        cause: new ResponseError(errorCode),
      });
    }
    case "notFound":
      return new Failure({
        code,
        what: text("{0} does not exist.", what),
        why,
        fix: SEE_CURRENT_STATE,
      });
    case "unavailable":
    case "timeout": {
      const fix = text("Try again later.");
      return new Failure({ code, what: text("{0} is not available at the moment.", what), why, fix });
    }
    default:
      return new Failure({ code, what: text("{0}: Kafka returned an error.", what), why });
  }
}

export const CHECK_BROKERS = text("Check that “brokers” points to Kafka, and that no proxy is intercepting requests.");

/** Explains a response that does not follow Kafka's protocol. */
export function protocolFailure(server: Text | string, cause: Error): Failure {
  const what = text("{0} sent an invalid Kafka response.", server);
  return new Failure({ code: "protocol", what, why: serverWords(cause.message), fix: CHECK_BROKERS, cause });
}

/** Turns a `MalformedError` into a failure that names the server. Any other error is returned unchanged. */
export const explainMalformed = (server: Text, error: unknown): unknown =>
  error instanceof MalformedError ? protocolFailure(server, error) : error;

/** An error code of a broker, as the cause of a failure. */
export class ResponseError extends Error {
  constructor(readonly errorCode: number) {
    super(errorName(errorCode));
    this.name = "ResponseError";
  }
}

/** The length prefix of a message is impossible for Kafka, or exceeds our limit. */
export class FrameError extends Error {
  constructor(
    readonly length: number,
    readonly largest: number,
    /** The first bytes that were received, which may reveal another protocol. */
    readonly head: Uint8Array,
  ) {
    super(`a message of ${length} bytes`);
    this.name = "FrameError";
  }
}

export class SocketClosedError extends Error {
  /** @param established False if the connection ended before it was open, or during the TLS handshake. */
  constructor(readonly established: boolean) {
    super("the connection was closed");
    this.name = "SocketClosedError";
  }
}

/** The broker refused the login. */
export class LoginError extends Error {
  constructor(message: string) {
    super(message);
    this.name = "LoginError";
  }
}

/** The broker refused a token that it had accepted before. */
export class ExpiredTokenError extends LoginError {}

/** The listener does not offer the requested SASL mechanism. */
export class MechanismError extends LoginError {
  /** @param offered The listener's mechanisms. It has none if it does not use SASL. */
  constructor(
    readonly requested: string,
    readonly offered: readonly string[],
  ) {
    super(`${requested} is not enabled`);
  }
}

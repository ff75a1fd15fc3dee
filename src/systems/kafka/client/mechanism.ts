import type { FailureParts } from "../../../core/failure";

/** A SASL mechanism. One instance serves all sockets of a session. */
export interface Mechanism {
  /** The name that SaslHandshake sends, such as "SCRAM-SHA-512". */
  readonly name: string;
  /** What the user should do if a broker rejects the login. */
  readonly advice?: Pick<FailureParts, "fix" | "field">;
  /**
   * Runs for each socket, and again before the broker ends its SASL session. A `Failure` reaches the user unchanged; a
   * `LoginError` is reported as a rejection by the broker. Either closes the socket.
   */
  authenticate(login: Login): Promise<void>;
}

/** One login on one socket. */
export interface Login {
  /** The broker's host name as announced or as written in the profile, before the host map is applied. */
  readonly host: string;
  /** A signal that is aborted when the connection to the broker closes. */
  readonly signal: AbortSignal;
  /** Sends one SASL message and returns the response, both without a length prefix. */
  exchange(message: Buffer): Promise<Buffer>;
  /** Runs a whole SCRAM exchange, and verifies the broker's signature. */
  runScram(
    digest: "SHA256" | "SHA512",
    credentials: { readonly username: string; readonly password: string },
  ): Promise<void>;
}

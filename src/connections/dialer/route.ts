import type { Socket } from "node:net";
import type { Destination } from "../../core/contract/server";
import type { Text } from "../../core/text";

/** An SSH tunnel or a proxy. Host names are resolved at its far end. */
export interface Route {
  /** for the middle of a sentence: "the SSH host bastion" */
  readonly name: Text;
  /** absent for the editor's proxy */
  readonly field?: "ssh" | "proxy";
  /**
   * Brings the route up at the user's request, even after a rejected login. Rejects with a `Failure`. It has its own
   * deadline, which excludes the time that the user takes to answer questions.
   */
  connect(signal: AbortSignal): Promise<void>;
  /** Opens a socket without TLS. Rejects with a `Failure` that names the route. */
  open(destination: Destination, signal: AbortSignal): Promise<Socket>;
}

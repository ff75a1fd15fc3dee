import { isBroken, isFailure, orUnknown } from "../../core/failure";

/**
 * For the `catch` of a request for a server's identity. A refusal leaves the identity unknown. An outage is thrown, since
 * a server that is down must not pass for another one.
 */
export function orUnidentified(error: unknown): undefined {
  if (!isFailure(error) || isBroken(error) || error.code === "unavailable") throw error;
  return orUnknown(error);
}

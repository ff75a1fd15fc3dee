import { withDeadline } from "../../../core/deadline";
import { Failure, isFailure } from "../../../core/failure";
import { text } from "../../../core/text";
import { Cluster, type ClusterOptions } from "../client/cluster";
import type { Mechanism } from "../client/mechanism";
import { fetchMetadata } from "../client/metadata";
import { MechanismError } from "../client/protocol/errors";

/** A broker responds to an unknown mechanism with the list of those that it offers. */
const PROBE: Mechanism = { name: "NONE", authenticate: async () => {} };
const PROBE_SHARE_OF_TIMEOUT = 0.3;

/** A SASL listener just disconnects a client without a login. Adds the listener's mechanisms to that failure. */
export async function explainMissingLogin(error: unknown, options: ClusterOptions, signal: AbortSignal) {
  if (options.security.sasl || !isFailure(error) || error.field !== "sasl") return error;
  const cluster = new Cluster({ ...options, security: { ...options.security, sasl: PROBE } });
  const result = await withDeadline(error.what, cluster.timeout * PROBE_SHARE_OF_TIMEOUT, signal, (inner) =>
    fetchMetadata(cluster.with(inner), []),
  ).catch((failure: unknown) => failure);
  cluster.close();
  if (!isFailure(result) || !(result.cause instanceof MechanismError) || !result.cause.offered.length) return error;
  const why = text("The port may require a login: it offers {0}.", result.cause.offered.join(", "));
  return new Failure({ code: error.code, what: error.what, why, fix: result.fix, field: "sasl" });
}

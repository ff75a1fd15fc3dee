import { orUnidentified } from "../../kit/unidentified";
import { textIn, valueAt } from "../bson/elements";
import { ServerFailure } from "../client/failures";
import { ADMIN, type Queries } from "../client/queries";
import { GET_CONFIG, parseSetId, parseSetIdentity } from "../client/set-identity";

const CONFIG = Buffer.from("config");

/**
 * What all members of a replica set, or all routers of a cluster, have in common, since a plan may be made at one and
 * applied at another. A single server has only its process, which it does not tell before 4.4.
 */
export async function identifyDeployment(queries: Queries, signal: AbortSignal): Promise<string | undefined> {
  try {
    const hello = await queries.ask(ADMIN, { hello: 1 }, signal);
    const { keyId, isOpen, processId } = parseSetIdentity(hello);
    const isRouter = textIn(valueAt(hello, "msg")) === "isdbgrid";
    if (!isRouter && !valueAt(hello, "setName")) return processId;
    // With access control, the IDs below need privileges that an application's user lacks.
    if (!isOpen) return keyId;
    if (!isRouter) return parseSetId(await queries.ask(ADMIN, GET_CONFIG, signal));
    const version = await queries.ask(CONFIG, { find: "version", limit: 1, maxTimeMS: queries.time() }, signal);
    return valueAt(version, "cursor", "firstBatch", "0", "clusterId")?.bytes.toString("hex");
  } catch (error) {
    if (error instanceof ServerFailure) return orUnidentified(error);
    throw error;
  }
}

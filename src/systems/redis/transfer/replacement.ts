import { isFailure, orFailure } from "../../../core/failure";
import type { Opened } from "../client/connect";
import { isCommandRefused } from "../client/refusals";
import { textIn } from "../client/replies";
import { TEMPORARY_MARK } from "../permits/imports";
import { sendPipeline } from "./pipeline";

/**
 * How a finished value takes the place of an existing key. RENAME alone is best, since it keeps the old value if it fails.
 * But RediSearch does not notice that it removes that value, which then stays in the indexes. So a server with this module
 * gets a `transaction` of DEL and RENAME, or an `unsafeRename` if the user may not begin one.
 */
export type Replacement = "rename" | "transaction" | "unsafeRename";

export async function chooseReplacement({ node, home, deployment }: Opened, signal: AbortSignal): Promise<Replacement> {
  const modules = await node.call(home, ["INFO", "modules"], signal).catch(orFailure(signal));
  const isKnown = !isFailure(modules);
  if (isKnown && !/^module:name=(?:search|searchlight|ft),/im.test(textIn(modules))) return "rename";
  // A proxy has no INFO, and hangs up on MULTI.
  if (!isKnown && modules.code !== "denied") return "rename";
  const [watching] = await sendPipeline(deployment, home, [["WATCH", TEMPORARY_MARK]], signal);
  const responses = await sendPipeline(deployment, home, [["MULTI"], ["EXEC"]], signal);
  const isRefused = responses.some(isFailure) || (isFailure(watching) && isCommandRefused(watching));
  return !isRefused ? "transaction" : isKnown ? "unsafeRename" : "rename";
}

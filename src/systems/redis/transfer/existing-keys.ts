import { type Failure, isFailure } from "../../../core/failure";
import type { TextCommand } from "../client/mixed-pipeline";
import { isKeyDenied, isLost } from "../client/refusals";
import type { RedisEditContext } from "../keys/edit-context";
import { sendPipeline } from "./pipeline";

/** For each key, whether it exists, or why the user may not access it. This does not count as a use of the keys. */
export async function findExisting(
  { opened: { deployment, identity }, signal }: RedisEditContext,
  db: number,
  keys: readonly string[],
): Promise<readonly (boolean | Failure)[]> {
  // Neither a cluster nor a proxy, which has no INFO, takes keys of several servers in one command.
  if (identity.tells && deployment.mode !== "cluster" && keys.length > 1) {
    // Mostly, all or none exist.
    const [found] = await sendPipeline(deployment, db, [["EXISTS", ...keys]], signal);
    if (isLost(found)) throw found;
    if (found === 0 || found === keys.length) return keys.map(() => found > 0);
  }
  const commands = keys.map((key): TextCommand => ["TYPE", key]);
  return (await sendPipeline(deployment, db, commands, signal)).map((type) => {
    if (!isFailure(type)) return String(type) !== "none";
    if (isKeyDenied(type)) return type;
    throw type;
  });
}

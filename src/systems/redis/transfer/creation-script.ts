import { isFailure, orFailure } from "../../../core/failure";
import type { Opened } from "../client/connect";
import { CREATION_SCRIPT } from "../permits/imports";

/** Loads `CREATION_SCRIPT` on all primaries. False if one of them refuses it. */
export async function loadCreationScript(
  { deployment, home, identity }: Opened,
  signal: AbortSignal,
): Promise<boolean> {
  // A proxy tells no version, and may hang up on SCRIPT.
  if (identity.version === undefined) return false;
  const nodes = await deployment.nodes(signal);
  const outcomes = await Promise.all(
    nodes.map((node) =>
      node.callAmong(nodes.length, home, ["SCRIPT", "LOAD", CREATION_SCRIPT], signal).catch(orFailure(signal)),
    ),
  );
  return !outcomes.some(isFailure);
}

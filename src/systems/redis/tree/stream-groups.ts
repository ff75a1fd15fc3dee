import { clip, shown } from "../../../core/bytes";
import type { Fact } from "../../../core/contract/fact";
import { isFailure } from "../../../core/failure";
import { type Text, text, verbatim } from "../../../core/text";
import type { Deployment } from "../client/deployment";
import { refusalText } from "../client/refusals";
import type { StreamKey } from "../keys/target";
import { groupsIn } from "../values/xinfo";

const MAX_NAMES = 20;

/**
 * The consumer groups in a stream's tooltip.
 * @param mayRead false if XINFO would change the idle time of the key
 * @param known the groups that Consumer Lag read last
 */
export async function groupsFact(
  deployment: Deployment,
  { db, key }: StreamKey,
  mayRead: boolean,
  known: readonly Buffer[] | undefined,
  signal: AbortSignal,
): Promise<Fact> {
  const label = text("Consumer groups");
  if (!mayRead) {
    const value = known
      ? text("{0} (when Consumer Lag last read them)", namesText(known))
      : text("shown in Consumer Lag (reading them resets the idle time)");
    return { label, value };
  }
  const [outcome = null] = await deployment.batch(db, [{ key, command: ["XINFO", "GROUPS", key] }], signal);
  if (isFailure(outcome)) return { label, value: refusalText("XINFO GROUPS", outcome) };
  return { label, value: namesText(groupsIn(outcome).map(({ name }) => name)) };
}

function namesText(names: readonly Buffer[]): Text {
  if (!names.length) return text("none");
  const listed = names.slice(0, MAX_NAMES).map((name) => clip(shown(name), 100));
  return verbatim([...listed, ...(names.length > MAX_NAMES ? ["…"] : [])].join(", "));
}

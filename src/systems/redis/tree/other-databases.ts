import { isFailure } from "../../../core/failure";
import type { Opened } from "../client/connect";
import { ifRefused } from "../client/refusals";
import { readDatabases, unlessRefused } from "../keys/databases";
import type { KeySummaries } from "../keys/summaries";
import type { Reads } from "../replicas/reads";

/** Each database takes a connection of its own. */
const MAX_DATABASES = 50;

/** The databases besides the default one that are known to have a key. None of them is scanned. */
export async function findInOtherDatabases(
  { opened, reads, summaries }: { readonly opened: Opened; readonly reads: Reads; readonly summaries: KeySummaries },
  key: Buffer,
  signal: AbortSignal,
): Promise<readonly number[]> {
  const known = unlessRefused(await readDatabases({ ...opened, deployment: reads.route("databases") }, signal));
  const others = [...(known?.facts.keys() ?? [])].slice(0, MAX_DATABASES).filter((db) => db !== opened.home);
  const hasKey = async (db: number): Promise<boolean> => {
    const [summary] = await reads.key("row", (route) => summaries.read(route, db, [key], ["type"], signal));
    if (isFailure(summary)) throw summary;
    return summary?.type !== undefined && summary.type !== "none";
  };
  const found = await Promise.all(others.map((db) => hasKey(db).catch(ifRefused)));
  return others.filter((_, index) => found[index]);
}

import type { Gap } from "../../../core/contract/coverage";
import type { UsageEntry } from "../../../core/contract/usage";
import { gap } from "../../../core/coverage";
import { isFailure } from "../../../core/failure";
import { type Text, text } from "../../../core/text";
import type { Opened } from "../client/connect";
import { refusalText } from "../client/refusals";
import { numberIn } from "../client/replies";
import { type KeySummaries, whyUnknown } from "../keys/summaries";
import { NO_IDLE_TIME } from "../replicas/origin";
import type { Route } from "../replicas/reads";
import { TYPES } from "../values/types";

const DENIED = text("Your user is not authorized to access them.");

const MISSING = {
  type: (why: Text) => text("Types are missing: {0}.", why),
  ttl: (why: Text) => text("Expiry times are missing: {0}.", why),
  memory: (why: Text) => text("Sizes are missing: {0}.", why),
  idle: (why: Text) => text("Idle times are missing: {0}.", why),
};

/** Measures one batch of keys. Each key that is left out and each measure that is refused is in a gap. */
export async function measureKeys(
  { noTouch, countsUses }: Opened,
  route: Route,
  reader: KeySummaries,
  db: number,
  keys: readonly Buffer[],
  signal: AbortSignal,
): Promise<{ readonly entries: readonly UsageEntry[]; readonly gaps: readonly Gap[] }> {
  const lacksIdle = !countsUses && route.origin?.isReplica;
  const wanted = ["type", "ttl", "memory", ...(countsUses || lacksIdle ? [] : ["idle" as const])] as const;
  const summaries = await reader.read(route, db, keys, wanted, signal);
  const found: { readonly key: Buffer; entry: UsageEntry }[] = [];
  const skipped = new Map<Text, number>();
  /** by measure and kind of failure */
  const missing = new Map<string, Text>(lacksIdle ? [["idle", MISSING.idle(NO_IDLE_TIME)]] : []);
  for (const [index, key] of keys.entries()) {
    const summary = summaries[index] ?? {};
    if (isFailure(summary) || summary.denied) {
      const why = isFailure(summary) ? summary.what : DENIED;
      skipped.set(why, (skipped.get(why) ?? 0) + 1);
      continue;
    }
    const { type, ttl, memory, idle, failures } = summary;
    // It has expired since it was scanned.
    if (type === "none") continue;
    for (const property of wanted) {
      const failure = failures?.get(property);
      if (failure) missing.set(`${property} ${failure.code}`, MISSING[property](whyUnknown(property, failure)));
    }
    const entry = {
      name: key,
      ...(type === undefined ? {} : { type }),
      ...(ttl === undefined ? {} : { ttl }),
      ...(memory === undefined ? {} : { bytes: Number(memory) }),
      ...(idle === undefined ? {} : { idle: idle * 1_000 }),
    };
    found.push({ key, entry });
  }
  // Without CLIENT NO-TOUCH, asking for the length counts as an access to the key. Even `allowTrace` does not
  // permit that here, since it would reset all the idle times that the analysis reports.
  const requests = (noTouch ? found : []).flatMap((row) => {
    const name = TYPES[row.entry.type ?? ""]?.length;
    return name ? [{ row, name, key: row.key, command: [name, row.key] as const }] : [];
  });
  const lengths = await route.batch(db, requests, signal);
  for (const [index, { row, name }] of requests.entries()) {
    const length = lengths[index];
    if (!isFailure(length)) row.entry = { ...row.entry, length: numberIn(length) };
    else missing.set(`${name} ${length.code}`, text("Lengths are missing: {0}.", refusalText(name, length)));
  }
  return {
    entries: found.map(({ entry }) => entry),
    gaps: [
      ...[...skipped].map(([why, count]) => gap(why, { count, unit: "keys" })),
      ...[...missing.values()].map((why) => gap(why)),
    ],
  };
}

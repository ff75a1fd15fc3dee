import type { ItemState } from "../../../core/contract/changes";
import { count, type Text, text } from "../../../core/text";
import { decodeMetadata, joinDifferences } from "../../kit/metadata-value";
import { type Api, countIn, type Fields } from "../client/api";

/** The management API's names of the counters, which only grow until a restart. */
export const QUEUE_COUNTERS = { published: "publish", delivered: "deliver_get", acknowledged: "ack" } as const;
export const VHOST_COUNTERS = { dropped: "drop_unroutable", returned: "return_unroutable" } as const;

type Counter = keyof typeof QUEUE_COUNTERS | keyof typeof VHOST_COUNTERS;
type Counts = Readonly<Partial<Record<Counter | "ready" | "unacknowledged", number>>>;

const COUNTERS = Object.keys({ ...QUEUE_COUNTERS, ...VHOST_COUNTERS }) as readonly Counter[];

export const listColumns = (counters: Readonly<Record<string, string>>): readonly string[] =>
  Object.values(counters).map((name) => `message_stats.${name}`);

/** The server omits a counter until it is first used. */
export const readCounters = (fields: Fields, counters: Readonly<Record<string, string>>): Counts =>
  Object.fromEntries(
    Object.entries(counters).map(([name, field]) => [name, countIn(fields, `message_stats.${field}`) ?? 0]),
  );

export function describeChange(before: ItemState | undefined, after: ItemState | undefined): Text | undefined {
  const old = before ? decodeMetadata<Counts>(before) : {};
  const now = decodeMetadata<Counts>(after);
  if (!old || !now) return undefined;
  const growth = (name: Counter): number => {
    const first = before ? old[name] : 0;
    return first === undefined ? 0 : (now[name] ?? first) - first;
  };
  const { ready: oldReady = 0, unacknowledged: oldUnacknowledged = 0 } = old;
  const { ready = 0, unacknowledged = 0 } = now;
  const lengths = [
    ready !== oldReady && text("ready {0} → {1}", count(oldReady), count(ready)),
    unacknowledged !== oldUnacknowledged &&
      text("unacknowledged {0} → {1}", count(oldUnacknowledged), count(unacknowledged)),
  ];
  if (COUNTERS.some((name) => growth(name) < 0)) return joinDifferences([text("Counters were reset"), ...lengths]);
  const [delivered, acknowledged] = [growth("delivered"), growth("acknowledged")];
  return joinDifferences([
    growth("published") > 0 && text("+{0} published", count(growth("published"))),
    delivered > 0 && delivered !== acknowledged && text("{0} delivered", count(delivered)),
    acknowledged > 0 && text("{0} acknowledged", count(acknowledged)),
    growth("dropped") > 0 && text("{0} dropped as unroutable", count(growth("dropped"))),
    growth("returned") > 0 && text("{0} returned as unroutable", count(growth("returned"))),
    ...lengths,
  ]);
}

export async function keepsCounters(api: Api, signal: AbortSignal): Promise<boolean> {
  const query = { columns: "disable_stats,rates_mode" };
  const overview = await api.object("GET /api/overview", [], signal, { query });
  return overview.disable_stats !== true && overview.rates_mode !== "none";
}

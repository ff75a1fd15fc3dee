import { type Address, child } from "../../../core/address";
import { shown } from "../../../core/bytes";
import type { Missing } from "../../../core/contract/lag";
import type { OverviewSource, Route, RouteEnd } from "../../../core/contract/overview";
import { type Failure, formatReason, isFailure } from "../../../core/failure";
import { joinSentences, type Text, text, verbatim } from "../../../core/text";
import { known } from "../../kit/health";
import { buildGauge, orRefusal } from "../../kit/metrics";
import { RecentCache } from "../../kit/recent-cache";
import { type Api, countIn, type Fields, numberIn, textIn } from "../client/api";
import { listUncounted } from "../client/protocols";
import { deadLetterRouteIn, POLICY } from "../client/queues";
import { readBriefly } from "../client/read-briefly";
import { versionIn } from "../client/version";
import type { Visibility } from "../client/visibility";
import { nameIn } from "../tree/target";

/** Routes and protocols rarely change, and the server lists all queues or connections for them. */
const CACHE_TTL_MS = 30_000;

/** Without the tag, the server counts only the user's own virtual hosts and connections, and does not say so. */
const HIDDEN = { what: text("Other users and virtual hosts"), why: text("The user needs the tag “monitoring”.") };

export function rabbitOverview(api: Api, visibility: Visibility, top: Address): OverviewSource {
  const recent = new RecentCache<readonly Route[] | Failure>(CACHE_TTL_MS);
  const protocols = new RecentCache<readonly Missing[]>(CACHE_TTL_MS);
  return {
    async sample(signal) {
      const [overview, seesAll, routes] = await Promise.all([
        api.object("GET /api/overview", [], signal),
        visibility.seesOtherUsers(signal),
        recent.load("", signal, () => readRoutes(api, top, signal).catch(orRefusal)),
      ]);
      const describe = (path: string) => text("{0}, as far as the user may see them", `/api/overview: ${path}`);
      const total = (id: string, label: Text, path: string, fallback?: number) =>
        buildGauge(id, label, countIn(overview, path) ?? fallback, describe(path));
      // Without a queue, the server leaves out the totals of messages.
      const seesNoQueue = countIn(overview, "object_totals.queues") === 0;
      const none = seesNoQueue && seesAll ? 0 : undefined;
      const version = versionIn(overview);
      const list = (inner: AbortSignal) => listUncounted(api, version, undefined, inner);
      const uncounted = await protocols.load("", signal, async () => (await readBriefly(signal, list)) ?? []);
      const counted = seesNoQueue && !seesAll ? undefined : findRate(overview);
      // A rate of 0 would say that the server is idle.
      const rate = counted === 0 && uncounted.length ? undefined : counted;
      const connections = seesAll ? countIn(overview, "object_totals.connections") : undefined;
      return {
        about: version ? [verbatim(shown(version))] : [],
        metrics: [
          buildGauge(
            "published",
            text("Published"),
            rate,
            joinSentences(text("RabbitMQ may count only AMQP 0-9-1 and STOMP."), describe("message_stats.publish")),
            "rate",
          ),
          total("ready", text("Ready"), "queue_totals.messages_ready", none),
          total("unacknowledged", text("Unacked"), "queue_totals.messages_unacknowledged", none),
          total("consumers", text("Consumers"), "object_totals.consumers"),
          buildGauge("connections", text("Connections"), connections, describe("object_totals.connections")),
        ],
        routes: known(routes),
        missing: [
          ...(seesAll ? [] : [HIDDEN]),
          ...uncounted,
          ...(isFailure(routes) ? [{ what: text("Bindings"), why: formatReason(routes) }] : []),
        ],
      };
    },
  };
}

/** The server's own rate, since its counter moves only every five seconds. It has none before the first message. */
function findRate(overview: Fields): number | undefined {
  if (!overview.message_stats || overview.rates_mode === "none") return undefined;
  const rate = numberIn(overview, "message_stats.publish_details.rate") ?? 0;
  return rate < 0 ? undefined : rate;
}

/** The bindings and dead-letter routes of all virtual hosts, without the default exchange, which leads to every queue. */
async function readRoutes(api: Api, top: Address, signal: AbortSignal): Promise<readonly Route[]> {
  const locate = (kind: RouteEnd["kind"], fields: Fields, name: string): RouteEnd => {
    const vhost = textIn(fields, "vhost");
    return { kind, name: nameIn(vhost, name), address: child(top, vhost, `${kind}s`, name) };
  };
  const parseBinding = (binding: Fields): Route[] => {
    const source = textIn(binding, "source");
    const kind = binding.destination_type === "queue" ? "queue" : "exchange";
    if (!source) return [];
    return [{ from: locate("exchange", binding, source), to: locate(kind, binding, textIn(binding, "destination")) }];
  };
  const parseQueue = (queue: Fields): Route[] => {
    const { exchange, key } = deadLetterRouteIn(queue) ?? {};
    const to = exchange ? locate("exchange", queue, exchange) : key && locate("queue", queue, key);
    return to ? [{ from: locate("queue", queue, textIn(queue, "name")), to, isDeadLetter: true }] : [];
  };
  const select = (columns: string) => ({ query: { columns } });
  const lists = await Promise.all([
    api.longList("GET /api/bindings", signal, select("vhost,source,destination,destination_type"), parseBinding),
    api.longList("GET /api/queues", signal, select(`vhost,name,arguments,${POLICY}`), parseQueue),
  ]);
  return lists.flat(2);
}

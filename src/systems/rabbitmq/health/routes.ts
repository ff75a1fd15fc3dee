import { type Address, child } from "../../../core/address";
import type { Route, RouteEnd } from "../../../core/contract/overview";
import { type Api, type Fields, textIn } from "../client/api";
import { deadLetterRouteIn, POLICY } from "../client/queues";
import { nameIn } from "../tree/target";

/** The bindings and dead-letter routes of all virtual hosts, without the default exchange, which leads to every queue. */
export async function readRoutes(api: Api, top: Address, signal: AbortSignal): Promise<readonly Route[]> {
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

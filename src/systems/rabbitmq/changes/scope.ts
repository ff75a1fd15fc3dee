import { type Address, child } from "../../../core/address";
import { Failure, orNothing } from "../../../core/failure";
import { text } from "../../../core/text";
import type { Api, Fields } from "../client/api";
import { requireTarget } from "../tree/target";

export const LENGTHS = ["messages_ready", "messages_unacknowledged"];
/** Without statistics, the server asks each queue for its current length. With them, it is up to 10 seconds old. */
export const LIVE = { disable_stats: "true", enable_queue_totals: "true" };

export const toKey = ({ vhost, name }: Fields): string => JSON.stringify([vhost, name]);

/** What a scan covers. An absent field stands for all. */
export interface Scope {
  readonly vhost?: string;
  readonly list?: "queues" | "exchanges";
  readonly name?: string;
}

export function toScope(address: Address): Scope {
  const target = requireTarget(child(address));
  switch (target.is) {
    case "root":
      return {};
    case "vhost":
      return { vhost: target.vhost };
    case "queues":
    case "exchanges":
      return { vhost: target.vhost, list: target.is };
    case "queue":
    case "exchange":
      return { vhost: target.vhost, list: `${target.is}s`, name: target.name };
    default:
      throw new Failure({
        code: "unsupported",
        what: text("Connections, channels and bindings of RabbitMQ cannot be marked."),
        fix: text("Mark a virtual host, a queue or an exchange."),
      });
  }
}

/** Undefined if the scope excludes this kind, or if its virtual host does not exist. */
export async function listScope(
  api: Api,
  kind: "queues" | "exchanges",
  scope: Scope,
  columns: readonly string[],
  query: Readonly<Record<string, string>>,
  signal: AbortSignal,
): Promise<readonly Fields[] | undefined> {
  const { vhost, name } = scope;
  if (scope.list && scope.list !== kind) return undefined;
  const wanted = ["vhost", "name", ...columns].join(",");
  const rows = await (vhost === undefined
    ? api.list(`GET /api/${kind}`, [], signal, wanted, query)
    : api.list(`GET /api/${kind}/{vhost}`, [vhost], signal, wanted, query).catch(orNothing));
  return name === undefined ? rows : rows?.filter((row) => row.name === name);
}

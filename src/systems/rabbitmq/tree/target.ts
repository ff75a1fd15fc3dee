import { type Address, child, segmentText } from "../../../core/address";
import { shown } from "../../../core/bytes";
import type { LagTarget } from "../../../core/contract/lag";
import type { QueuePlace } from "../../../core/contract/queues";
import { Failure } from "../../../core/failure";
import { type Text, text } from "../../../core/text";

/** The lists of a virtual host. */
export type ListName = "queues" | "exchanges" | "connections";

/** What an address below a RabbitMQ connection refers to: `~2F/queues/mail`, `~2F/connections/<name>/1`. */
export type RabbitTarget =
  | { readonly is: "root" }
  | { readonly is: "vhost"; readonly vhost: string }
  | { readonly is: ListName; readonly vhost: string }
  | { readonly is: "queue" | "exchange" | "connection"; readonly vhost: string; readonly name: string }
  | { readonly is: "binding" | "channel"; readonly vhost: string; readonly name: string; readonly part: string };

const ITEMS = { queues: "queue", exchanges: "exchange", connections: "connection" } as const;
const PARTS = { queues: undefined, exchanges: "binding", connections: "channel" } as const;

/** undefined if the address is not valid */
export function parseTarget({ path }: Address): RabbitTarget | undefined {
  const names = path.map(segmentText);
  if (!names.every((name) => name !== undefined) || path.includes("") || names.length > 4) return undefined;
  const [vhost, list, name, part] = names;
  if (vhost === undefined) return { is: "root" };
  if (list === undefined) return { is: "vhost", vhost };
  if (list !== "queues" && list !== "exchanges" && list !== "connections") return undefined;
  if (name === undefined) return { is: list, vhost };
  if (part === undefined) return { is: ITEMS[list], vhost, name };
  const is = PARTS[list];
  return is && { is, vhost, name, part };
}

/** Like `parseTarget`, but throws if the address is not valid. */
export function requireTarget(address: Address): RabbitTarget {
  const target = parseTarget(address);
  if (target) return target;
  throw new Failure({
    code: "notFound",
    what: text("Invalid RabbitMQ address: {0}", address.path.join("/")),
    fix: text("Addresses look like {0} or {1}.", "~2F/queues/mail", "~2F/exchanges/orders"),
  });
}

/** Most servers only have this virtual host, so it goes without saying. */
const DEFAULT = "/";

/** A queue or an exchange in one text, for people: `mail`, or `mail (shop)` in another virtual host. */
export function nameIn(vhost: string, name: string): string {
  if (vhost === DEFAULT && !/ \(.*\)$/s.test(name)) return name;
  return `${name} (${vhost.replace(/[~(]/g, (sign) => (sign === "~" ? "~7E" : "~28"))})`;
}

/** Reads what `nameIn` has written. */
export function readName(written: string): { readonly vhost: string; readonly name: string } {
  const [, name, vhost] = /^(.*) \(([^(]*)\)$/s.exec(written) ?? [];
  if (name === undefined || vhost === undefined) return { vhost: DEFAULT, name: written };
  return { vhost: segmentText(vhost) ?? vhost, name };
}

export const parseTyped =
  (list: "queues" | "exchanges") =>
  (typed: string, root: Address): Address | Text => {
    const { vhost, name } = readName(typed.trim());
    if (name === "") return text("Type a name, or {0} in another virtual host", "mail (shop)");
    return child(root, vhost, list, name);
  };

export function parseQueuePlace(address: Address): QueuePlace {
  const target = parseTarget(address);
  if (!target || target.is === "root") return {};
  return {
    ...(target.is === "queue" && { queue: shown(target.name) }),
    ...(target.vhost !== DEFAULT && { vhost: shown(target.vhost) }),
  };
}

/** A queue stands for the consumers that read it. */
export function parseLagTarget(address: Address): LagTarget {
  const target = parseTarget(address);
  if (target?.is !== "queue" && target?.is !== "queues" && target?.is !== "vhost") return {};
  const qualify = (name: string) => (readName(name).name === name ? nameIn(target.vhost, name) : name);
  return target.is === "queue" ? { group: nameIn(target.vhost, target.name), qualify } : { isParent: true, qualify };
}

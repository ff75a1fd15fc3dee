// The error responses that this process has received. A server counts them together with those of all other clients.
import { BoundedMap } from "../../../core/collections/bounded-map";
import { getOrCreate } from "../../../core/collections/group-by";

/** By `COMMAND CODE`, such as `GETRANGE WRONGTYPE`. A command has no subcommand here. */
export type OwnErrors = Readonly<Record<string, number>>;

/** A server chooses its codes, and the console sends any name. */
const [MAX_SERVERS, MAX_KINDS] = [1_000, 500];

const byServer = new BoundedMap<string, Map<string, number>>(MAX_SERVERS);

export function recordOwnError(hostPort: string, command: string, message: string): void {
  const kinds = getOrCreate(byServer, hostPort, () => new Map());
  const kind = `${command.slice(0, 50).toUpperCase()} ${/^[A-Z]{2,16}(?= |$)/.exec(message)?.[0] ?? "ERR"}`;
  if (kinds.has(kind) || kinds.size < MAX_KINDS) kinds.set(kind, (kinds.get(kind) ?? 0) + 1);
}

export const readOwnErrors = (hostPort: string): OwnErrors => Object.fromEntries(byServer.get(hostPort) ?? []);

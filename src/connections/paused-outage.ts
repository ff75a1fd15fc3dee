// Finds out whether a server is silent because its container is paused. The kernel keeps the sockets of a paused
// container open, so only the engine can tell.
import { shown } from "../core/bytes";
import type { Server } from "../core/contract/server";
import { withDeadline } from "../core/deadline";
import { Failure, type FailureCode } from "../core/failure";
import { plural, text, verbatim } from "../core/text";
import type { ConnectionState } from "./connection-state";
import type { ContainerRoute } from "./dialer/containers/container-route";

const MAX_LOOKUP_MS = 5_000;

const SILENT: ReadonlySet<FailureCode> = new Set(["timeout", "unreachable", "closed"]);

export const mayBePaused = ({ code }: Failure): boolean => SILENT.has(code);

interface PausedContainers {
  readonly names: readonly string[];
  /** The command line that continues them. */
  readonly command: string;
}

/** Finds the containers of some servers if all are paused, since the other nodes of a cluster may still serve. Never rejects. */
export async function findPausedContainers(
  servers: readonly Server[],
  route: ContainerRoute,
  signal: AbortSignal,
): Promise<PausedContainers | undefined> {
  const findAll = (inner: AbortSignal) => Promise.all(servers.map((server) => route.findContainer(server, inner)));
  const containers = await withDeadline(verbatim("containers"), MAX_LOOKUP_MS, signal, findAll).catch(() => []);
  const names = containers.flatMap((one) => (one?.state === "paused" ? one.name : []));
  if (!names.length || names.length !== servers.length) return undefined;
  const distinct = [...new Set(names)];
  return { names: distinct, command: await route.formatUnpause(distinct) };
}

/** The state of a connection whose containers are paused. It keeps the code of the failure that has revealed this. */
export function toPausedState({ names: paused, command }: PausedContainers, { code }: Failure): ConnectionState {
  const names = shown(paused.join(", "));
  const why = plural(paused.length, "The container {1} is paused.", "The containers {1} are paused.", names);
  const fix = text("Continue with “{0}”.", command);
  const outage = { kind: "notRunning", paused, explanation: { why, fix } } as const;
  return { state: "failed", failure: new Failure({ code, what: why, fix }), outage };
}

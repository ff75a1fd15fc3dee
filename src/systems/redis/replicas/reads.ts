import type { Fact } from "../../../core/contract/fact";
import type { ReadSource } from "../../../core/contract/read-source";
import type { Deployment, KeyAccess, ReadNode, ServerNode } from "../client/deployment";

/**
 * Each kind of read is balanced by itself. Opening a document reads its row and then its value, so with one common
 * rotation over two replicas, all values would come from the same one.
 */
export type ReadKind = "databases" | "row" | "tooltip" | "document" | "entries" | "names" | "analysis";

/** The nodes that serve one read or one scan. It stays on the node that it has chosen for a shard while that works. */
export interface Route extends KeyAccess {
  /** who has answered so far; undefined if the connection reads from the primary */
  readonly origin: ReadSource | undefined;
  /** identifies the server process that a cursor from this route belongs to; undefined: no need to */
  readonly pin: string | undefined;
  /** Finds the primary of each key. */
  locate: Deployment["locate"];
  /** The node that serves the keys of this primary. */
  at(primary: ServerNode): ReadNode;
  /** A route over the same nodes and with the same `origin`, for another scan: each route carries only one cursor. */
  fork(pin?: string): Route;
}

/** Decides where the keys of a session are read. Locks, edits and lag do not ask it: they use the primary. */
export interface Reads {
  /** @param pin of the route that returned the cursor which is continued */
  route(kind: ReadKind, pin?: string): Route;
  /** Reads one key. `read` returns undefined or rejects with "notFound" if there is none, and may be called again. */
  key<T>(kind: ReadKind, read: (route: Route) => Promise<T>, pin?: string): Promise<T>;
  /** From now on, keys are read only from nodes that have everything that the primary has now. */
  catchUp(): void;
  /** The state of each replica, for the tooltip and the test of the connection. */
  facts(signal: AbortSignal): Promise<readonly Fact[]>;
  close(): void;
}

/** The default: everything goes straight to the primaries. */
export function primaryReads(deployment: Deployment): Reads {
  const route: Route = {
    mode: deployment.mode,
    origin: undefined,
    pin: undefined,
    nodes: (signal) => deployment.nodes(signal),
    batch: (...request) => deployment.batch(...request),
    locate: (signal) => deployment.locate(signal),
    at: (primary) => primary,
    fork: () => route,
  };
  return { route: () => route, key: (_, read) => read(route), catchUp() {}, facts: async () => [], close() {} };
}

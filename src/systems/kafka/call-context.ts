import { type Address, child, root } from "../../core/address";
import { BoundedMap } from "../../core/collections/bounded-map";
import type { Connection, SessionContext } from "../../core/contract/system";
import { withDeadline } from "../../core/deadline";
import type { Text } from "../../core/text";
import { RecentCache } from "../kit/recent-cache";
import type { Cluster } from "./client/cluster";
import type { Groups } from "./client/groups";
import type { ClusterMetadata } from "./client/metadata";
import { explainMalformed } from "./client/protocol/errors";
import type { Entry } from "./client/records/log";
import type { RecordWindow } from "./live/record-window";
import type { Round } from "./live/round";
import type { Surplus } from "./records/newest";
import { PageCache } from "./records/page-cache";
import type { RecordDecoder } from "./records/record-decoder";
import type { Subjects } from "./registry/subjects";

/** The context of one call of a session: the cluster, bound to the call's signal, and the session's shared state. */
export interface CallContext {
  /** its requests are aborted when the call ends */
  readonly cluster: Cluster;
  readonly connection: Connection;
  readonly context: SessionContext;
  readonly caches: Caches;
  readonly decoder: RecordDecoder;
  /** absent if the connection has no schema registry */
  readonly subjects?: Subjects;
  /** only in a poll */
  readonly round?: Round;
}

/**
 * Runs one call of a session with the full timeout. Rejects only with failures, and ends when the caller cancels it.
 */
export type RunCall = <T>(signal: AbortSignal, operation: (call: CallContext) => Promise<T>) => Promise<T>;

export const runCalls =
  (cluster: Cluster, name: Text, base: Omit<CallContext, "cluster">): RunCall =>
  async (signal, operation) => {
    try {
      return await withDeadline(name, base.context.timeout(), signal, async (inner) =>
        operation({ ...base, cluster: cluster.with(inner) }),
      );
    } catch (error) {
      throw explainMalformed(name, error);
    }
  };

export class Caches {
  /** metadata for paging, so that all pages come from the same list */
  readonly topics = new RecentCache<ClusterMetadata>(60_000);
  readonly groups = new RecentCache<Groups>(60_000);
  /** the last record that was read, since an editor first asks for a document's status and then for its content */
  readonly records = new RecentCache<Entry>(3_000);
  readonly round = new RecentCache<Round>(10_000);
  readonly surpluses = new PageCache<Surplus>();
  /** not cleared by an edit, since each poll compares them with the offsets */
  readonly windows = new BoundedMap<string, RecordWindow>(500, {
    maxWeight: 100_000,
    weigh: ({ rows }) => rows.length,
  });

  /** @param featureCaches The caches that belong to one feature. They are cleared together with the shared ones. */
  constructor(private readonly featureCaches: readonly { clear(): void }[] = []) {}

  clear(): void {
    for (const cache of [this.topics, this.groups, this.records, this.round, this.surpluses, ...this.featureCaches])
      cache.clear();
  }
}

export const addressIn = ({ connection }: Pick<CallContext, "connection">, ...names: readonly string[]): Address =>
  child(root(connection.profile.id, connection.name), ...names);

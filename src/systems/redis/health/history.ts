import { getOrCreate } from "../../../core/collections/group-by";
import type { Connection, SessionContext } from "../../../core/contract/system";
import type { HostPort } from "../../kit/fields";
import { ClusterIdentity } from "../client/cluster-identity";
import { Counters } from "./counters";

/** What earlier samples of a connection have found. */
export interface History {
  readonly counters: Counters;
  /** announced addresses of cluster nodes that responded, for when the node in the URL does not */
  fallbacks: readonly HostPort[];
  /** recognizes the nodes of the last sample */
  readonly cluster: ClusterIdentity;
  /** whether the server in the URL has no CONFIG command; absent until it has been asked, since it logs a refusal */
  lacksConfig?: boolean;
}

/** Not part of a session, since a failing node ends the session. */
const histories = new WeakMap<object, History>();

export const getHistory = (connection: Connection, { historyKey }: SessionContext): History =>
  getOrCreate(histories, historyKey ?? connection, () => ({
    counters: new Counters(),
    fallbacks: [],
    cluster: new ClusterIdentity(),
  }));

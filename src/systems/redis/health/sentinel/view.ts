import { formatHostPort, type HostPort } from "../../../kit/fields";
import { arrayIn, type Reply, textIn, unexpected } from "../../client/replies";
import { recordIn } from "../../client/sentinels";
import { parseBigint, parseCount, parseNodeAddress } from "../parsing";

/** A master, a replica or another Sentinel, as one Sentinel sees it. */
export interface Instance {
  readonly id: string;
  /** `s_down`, `o_down`, `disconnected`, `failover_in_progress` */
  readonly flags: ReadonlySet<string>;
  /** of a replica; 0: it is never promoted */
  readonly priority?: number;
  /** of a replica; up to 10 seconds old */
  readonly isLinked?: boolean;
}

export interface MonitoredMaster extends Instance {
  /** the number of Sentinels that must agree that it is down */
  readonly quorum: number;
  readonly epoch: bigint;
}

/** What one Sentinel knows about a master. */
export interface SentinelView {
  readonly master: MonitoredMaster;
  readonly replicas: readonly Instance[];
  /** without the one that reports */
  readonly others: readonly Instance[];
}

const MAX_INSTANCES = 1_000;

/** Reads SENTINEL GET-MASTER-ADDR-BY-NAME; undefined if the Sentinel does not know the name. */
export function parseMasterAddress(reply: Reply): HostPort | undefined {
  if (reply === null) return undefined;
  const [host, port] = arrayIn(reply);
  const address = parseNodeAddress(textIn(host), textIn(port));
  if (!address) throw unexpected("an address");
  return address;
}

export function parseMaster(reply: Reply): MonitoredMaster {
  const fields = recordIn(reply);
  const instance = parseInstance(fields);
  const quorum = parseCount(fields.get("quorum"));
  if (!instance || quorum === undefined) throw unexpected("a master");
  return { ...instance, quorum, epoch: parseBigint(fields.get("config-epoch")) ?? 0n };
}

/** Reads SENTINEL REPLICAS or SENTINEL SENTINELS. */
export function parseInstances(reply: Reply): readonly Instance[] {
  const entries = arrayIn(reply);
  if (entries.length > MAX_INSTANCES) throw unexpected("at most 1,000 nodes");
  return entries.flatMap((entry) => parseInstance(recordIn(entry)) ?? []);
}

function parseInstance(fields: ReadonlyMap<string, string>): Instance | undefined {
  const address = parseNodeAddress(fields.get("ip"), fields.get("port"));
  const flags = new Set(fields.get("flags")?.split(","));
  const link = fields.get("master-link-status");
  const priority = parseCount(fields.get("slave-priority") ?? fields.get("replica-priority"));
  if (address)
    return { id: formatHostPort(address), flags, priority, isLinked: link === undefined ? undefined : link === "ok" };
  // A Sentinel whose address was taken over by another is kept with port 0, and still counts as a voter.
  const name = fields.get("name");
  return name ? { id: name, flags } : undefined;
}

export const isFlaggedDown = ({ flags }: Instance): boolean => flags.has("s_down") || flags.has("o_down");

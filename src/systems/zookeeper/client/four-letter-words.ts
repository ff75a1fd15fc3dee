/** Parsers for the responses to `srvr`, `mntr` and `conf`. They accept any text. */

const SERVING_MODES = ["standalone", "leader", "follower", "observer"] as const;

export interface ServerStatus {
  /** "looking": it serves no requests · "serving": it has a quorum, but its role is unknown */
  readonly mode: (typeof SERVING_MODES)[number] | "read-only" | "looking" | "serving";
  /** the last transaction that it has applied */
  readonly zxid?: bigint;
  readonly outstanding?: number;
  /** without the one that asks */
  readonly connections?: number;
}

/** Who is connected to a server. Only a leader has followers; a follower may serve observers. */
export interface LearnerCounts {
  /** followers and observers, also those that are still synchronizing */
  readonly learners?: number;
  /** synchronized followers that vote */
  readonly followers?: number;
  /** synchronized observers; absent before ZooKeeper 3.6 */
  readonly observers?: number;
}

const isNotServing = (response: string): boolean =>
  response.startsWith("This ZooKeeper instance is not currently serving requests");

export const isNotWhitelisted = (response: string): boolean =>
  /^\w{4} is not executed because it is not in the/.test(response);

export const hasQuorum = ({ mode }: ServerStatus): boolean => mode !== "looking" && mode !== "read-only";

function numberAfter(label: string, response: string): number | undefined {
  const digits = new RegExp(`^${label}(\\d{1,15})$`, "m").exec(response)?.[1];
  return digits === undefined ? undefined : Number(digits);
}

export function parseSrvr(response: string): ServerStatus | undefined {
  if (isNotServing(response)) return { mode: "looking" };
  const written = /^Mode: (.*)$/m.exec(response)?.[1];
  const mode = written === "read-only" ? written : SERVING_MODES.find((known) => known === written);
  if (!mode) return undefined;
  const zxid = /^Zxid: (0x[\da-f]{1,16})$/m.exec(response)?.[1];
  const connections = numberAfter("Connections: ", response);
  return {
    mode,
    zxid: zxid === undefined ? undefined : BigInt(zxid),
    outstanding: numberAfter("Outstanding: ", response),
    connections: connections && connections - 1,
  };
}

export function parseMntr(response: string): LearnerCounts | undefined {
  if (!/^zk_server_state\t/m.test(response)) return undefined;
  const metric = (name: string): number | undefined => numberAfter(`zk_${name}\t`, response);
  const synced = metric("synced_followers");
  return {
    // Renamed in ZooKeeper 3.6. The old name counts observers too.
    learners: metric("learners") ?? metric("followers"),
    followers: synced && Math.max(0, synced - (metric("synced_non_voting_followers") ?? 0)),
    observers: metric("synced_observers"),
  };
}

/** The server's own id, from the response to `conf`. */
export const parseServerId = (response: string): string | undefined => /^serverId=(\d{1,19})$/m.exec(response)?.[1];

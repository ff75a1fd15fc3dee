import { pause, withDeadline } from "../../../../core/deadline";
import { Failure, isFailure, orFailure } from "../../../../core/failure";
import { text } from "../../../../core/text";
import { CLIENT_SOFTWARE, METADATA_LOG } from "../../client/brokers";
import type { Cluster } from "../../client/cluster";
import { fetchBrokerConfig } from "../../client/configs";
import { classifyError, explainMalformed, responseFailure } from "../../client/protocol/errors";
import { type Fields, MalformedError } from "../../client/protocol/schema";
import type { Controllers, Quorum, QuorumReplica } from "../readings";
import { probeWith } from "./probes";

const QUORUM = text("The controller quorum");
/** Share of the timeout for the quorum: twice that of a probe, so that an election is not taken for an outage. */
const QUORUM_SHARE = 0.5;
const RETRY_PAUSE_MS = 200;
const SETTLE_MS = 500;

/** Reads the KRaft quorum, and remembers its voters for the time when it does not respond. */
export class QuorumReader {
  private voters: readonly number[] = [];
  private epoch?: number;

  /** @param toControllers separate connections: without a majority, a broker holds the request for a minute */
  async read(cluster: Cluster, toControllers: Cluster): Promise<Controllers> {
    const quorum = await withDeadline(QUORUM, cluster.timeout * QUORUM_SHARE, cluster.signal, (signal) =>
      this.askUntilSettled(toControllers.with(signal)),
    ).catch(orFailure(cluster.signal));
    if (!isFailure(quorum)) {
      this.voters = quorum.voters.map(({ id }) => id);
      this.epoch = quorum.epoch;
      return quorum;
    }
    if (quorum.code !== "timeout") return { is: "unread", failure: quorum };
    const [isCommitting, voters] = await Promise.all([
      probeWith(QUORUM, toControllers, seesCommits),
      this.voters.length ? this.voters : probeWith(QUORUM, cluster, configuredVoters),
    ]);
    if (!isFailure(voters)) this.voters = voters;
    // The silence is that of the controllers only if a broker responds on the same path.
    if (isFailure(isCommitting)) return { is: "unread", failure: isCommitting };
    return isCommitting ? { is: "unread", failure: notForwarded() } : { is: "silent", voters: this.voters };
  }

  /** A new leader knows nothing about a replica until it has fetched, so it gets a moment before it counts as down. */
  private async askUntilSettled(cluster: Cluster): Promise<Quorum> {
    const quorum = await askUntilLed(cluster);
    const isNew = ({ endOffset, caughtUpAt = 0n }: QuorumReplica): boolean => endOffset < 0n || caughtUpAt < 0n;
    if (quorum.epoch === this.epoch || ![...quorum.voters, ...quorum.observers].some(isNew)) return quorum;
    await pause(SETTLE_MS, cluster.signal);
    return askUntilLed(cluster);
  }
}

/** An idle quorum commits a record every 500 ms. */
const MAX_COMMIT_WAIT_MS = 1_500;

/**
 * Whether the metadata log of a broker advances, which proves a majority without asking a controller. After the active
 * controller has frozen or lost power, brokers keep forwarding to it for 30 s although another one has taken over.
 */
async function seesCommits(cluster: Cluster): Promise<boolean> {
  // With KRaft, this epoch is the offset up to which the broker has applied the log.
  const offset = async (): Promise<bigint> =>
    (await cluster.ask("ApiVersions", CLIENT_SOFTWARE)).bigint("finalizedFeaturesEpoch", -1n);
  const first = await offset();
  const end = performance.now() + Math.min(MAX_COMMIT_WAIT_MS, cluster.timeout / 8);
  while (performance.now() < end) {
    await pause(RETRY_PAUSE_MS, cluster.signal);
    if ((await offset()) > first) return true;
  }
  return false;
}

const notForwarded = (): Failure =>
  new Failure({
    code: "unavailable",
    what: text("The quorum is working, but the brokers get no response to forwarded requests."),
    why: text("This is normal for about 30 seconds after the active controller has stopped responding."),
  });

/** A controller that is not the leader, or no longer, responds with an error. */
async function askUntilLed(cluster: Cluster): Promise<Quorum> {
  for (;;) {
    try {
      const quorum = parseQuorum(await cluster.ask("DescribeQuorum", METADATA_LOG));
      if (quorum) return quorum;
    } catch (error) {
      throw explainMalformed(QUORUM, error);
    }
    await pause(RETRY_PAUSE_MS, cluster.signal);
  }
}

/** Undefined if the quorum has no leader at the moment. Throws for any other error. */
export function parseQuorum(response: Fields): Quorum | undefined {
  const log = response.list("topics")[0]?.list("partitions")[0];
  const error = response.number("errorCode") || log?.number("errorCode");
  if (error && ["unavailable", "timeout"].includes(classifyError(error))) return undefined;
  if (error) throw responseFailure(error, QUORUM);
  if (!log) throw new MalformedError("no quorum in the response");
  const leader = log.number("leaderId");
  // There is no high watermark until a majority has followed the new leader.
  if (leader < 0 || log.bigint("highWatermark") < 0n) return undefined;
  const voters = replicasById(log.list("currentVoters"));
  const observers = [...replicasById(log.list("observers")).values()].filter(({ id }) => !voters.has(id));
  const hosts = new Map(
    (response.has("nodes") ? response.list("nodes") : []).flatMap((node) =>
      node
        .list("listeners")
        .slice(0, 1)
        .map((listener) => [node.number("nodeId"), listener.string("host")] as const),
    ),
  );
  return { is: "quorum", leader, epoch: log.number("leaderEpoch"), voters: [...voters.values()], observers, hosts };
}

/** A node that came back with a new disk is listed twice; the entry that fetched last counts. */
function replicasById(list: readonly Fields[]): ReadonlyMap<number, QuorumReplica> {
  const replicas = new Map<number, QuorumReplica>();
  for (const fields of list) {
    const time = (name: string): bigint | undefined => (fields.has(name) ? fields.bigint(name) : undefined);
    const id = fields.number("replicaId");
    const fetchedAt = time("lastFetchTimestamp");
    if (id < 0 || (replicas.get(id)?.fetchedAt ?? -1n) > (fetchedAt ?? -1n)) continue;
    replicas.set(id, {
      id,
      endOffset: fields.bigint("logEndOffset"),
      fetchedAt,
      caughtUpAt: time("lastCaughtUpTimestamp"),
    });
  }
  return new Map([...replicas].sort(([one], [other]) => one - other));
}

const VOTERS = "controller.quorum.voters";

/** Empty for a dynamic quorum, whose voters are only in its log. */
async function configuredVoters(cluster: Cluster): Promise<readonly number[]> {
  const broker = cluster.brokers.find((id) => cluster.readySince(id) !== undefined);
  const config = broker === undefined ? [] : await fetchBrokerConfig(cluster, broker, [VOTERS]);
  return parseVoters(config.find(({ name }) => name === VOTERS)?.value ?? "");
}

/** The ids in `1@host:9093,2@other:9093`. */
export function parseVoters(setting: string): readonly number[] {
  const ids = setting.split(",").flatMap((voter) => /^(\d{1,10})@/.exec(voter.trim())?.[1] ?? []);
  return [...new Set(ids.map(Number))];
}

import type { SessionContext } from "../../../core/contract/system";
import { withDeadline } from "../../../core/deadline";
import { Failure, formatReason, isFailure, orFailure } from "../../../core/failure";
import { count, text } from "../../../core/text";
import { isRouteFailure } from "../../kit/announced-nodes";
import { formatHostPort } from "../../kit/fields";
import { RecentCache } from "../../kit/recent-cache";
import type { Origin } from "../../kit/web-address";
import { startCall } from "../client/call";
import type { Client } from "../client/client";
import { formatServerName } from "../client/failures";
import { parseLiveNodes } from "../client/live-nodes";

/** The time between two checks. */
const INTERVAL_MS = 30_000;
/** The same for a DataNode whose JMX page is closed, since Hadoop logs each request that it denies. */
const CLOSED_INTERVAL_MS = 30 * 60_000;
/** The DataNodes that one check asks. Usually all of a cluster can be reached from here, or none. */
const MAX_TRIED = 5;
/** Shares of the timeout. That of a DataNode outlasts a first contact, and both together end before the sample does. */
const [LIST_SHARE, DATANODE_SHARE] = [0.2, 0.6];

/**
 * Finds out whether files can be read from here, without opening one: that would change its access time. It asks JMX
 * pages as a read does first. This is no rule of health, since the cluster is well and a check of it must pass.
 */
export class DataNodeReach {
  private readonly results = new RecentCache<{ readonly failure?: Failure }>(INTERVAL_MS);

  constructor(
    private readonly client: Client,
    private readonly context: Pick<SessionContext, "timeout">,
  ) {}

  /** Undefined if a DataNode has responded, or if that is unknown or does not matter. */
  async findObstacle(signal: AbortSignal): Promise<Failure | undefined> {
    const { dataNodes, namenodes } = this.client;
    // Only a gateway has a path.
    if (dataNodes.isBehindGateway || namenodes.current.prefix) return undefined;
    const last = dataNodes.lastReached;
    if (last && performance.now() - last.at < (last.isJmxClosed ? CLOSED_INTERVAL_MS : INTERVAL_MS)) return undefined;
    const { failure } = await this.results.load("", signal, async () => ({ failure: await this.check(signal) }));
    return failure;
  }

  private async check(signal: AbortSignal): Promise<Failure | undefined> {
    const { client } = this;
    const last = client.dataNodes.lastReached;
    if (last) {
      // If it has gone, the next check tries the others.
      if (isFailure(await this.ask(last.origin, signal))) client.dataNodes.lastReached = undefined;
      return undefined;
    }
    const attribute = await client.nameNodeInfo("LiveNodes", startCall(this.context.timeout() * LIST_SHARE, signal));
    if (client.dataNodes.isBehindGateway) return undefined;
    // The port is 0 if the DataNodes do not serve the scheme of the URL.
    const live = parseLiveNodes(attribute, client.namenodes.current.protocol).filter(({ port }) => port > 0);
    const outcomes = await Promise.all(live.slice(0, MAX_TRIED).map((origin) => this.ask(origin, signal)));
    const [first] = outcomes;
    return isFailure(first) && outcomes.every(isFailure) ? explain(first, live.length) : undefined;
  }

  private ask(origin: Origin, signal: AbortSignal) {
    const { client } = this;
    const timeout = this.context.timeout();
    const name = formatServerName({ role: "DataNode", host: formatHostPort(origin) });
    const verify = (inner: AbortSignal) => client.dataNodes.verify(client, origin, startCall(timeout, inner));
    return withDeadline(name, timeout * DATANODE_SHARE, signal, verify).catch(orFailure(signal));
  }
}

function explain(failure: Failure, live: number): Failure {
  const what =
    live > MAX_TRIED
      ? text(
          "None of the {0} DataNodes that were tried can be reached from here, so opening, downloading and uploading files may fail.",
          count(MAX_TRIED),
        )
      : text("No DataNode can be reached from here, so files cannot be opened, downloaded or uploaded.");
  // Nothing was read, so a sentence about a failed read is replaced by its cause.
  const isAboutRead = failure.code === "unavailable" && !isRouteFailure(failure);
  return new Failure({ ...failure, what, why: isAboutRead ? failure.why : formatReason(failure), cause: failure });
}

import type { SessionPool } from "../../connections/session-pool";
import type { Address } from "../../core/address";
import type { GroupSample, Missing, NextRecord, Position } from "../../core/contract/lag";
import { isFailure, orFailure } from "../../core/failure";
import { text } from "../../core/text";
import { LagMonitor } from "../../features/lag/monitor";
import type { LagSnapshot } from "../../features/lag/snapshot";
import { FeatureService } from "./feature-service";

/** Up to this number of groups, members and record times are read for all of them. They cost additional requests. */
const MAX_DETAILED_GROUPS = 100;

/** The consumer groups and queues of each connection. */
export class LagService extends FeatureService<"lag", LagSnapshot, LagMonitor> {
  constructor(pool: SessionPool, report: (error: unknown) => void) {
    super({
      feature: "lag",
      pool,
      monitor: (parts) => new LagMonitor(parts),
      unsupported: (name) => text("{0} does not report consumer lag.", name),
      report,
    });
  }

  /** Returns the stream at an address, which is read from now on: the scan for streams may not reach it. */
  includeStream(address: Address): string | undefined {
    const stream = this.offer(address)?.kinds.includes("stream") ? this.target(address).topic : undefined;
    if (stream !== undefined) this.monitor(address).include(stream);
    return stream;
  }

  groupAddress(connection: Address, group: string, signal: AbortSignal): Promise<Address> {
    return this.run(connection, signal, async (source) => source.groupAddress(group));
  }

  /** Undefined for a system without offsets. */
  partitionAddress(
    connection: Address,
    { topic, partition }: Omit<Position, "offset">,
    signal: AbortSignal,
  ): Promise<Address | undefined> {
    return this.run(connection, signal, async (source) => source.partitions?.address(topic, partition));
  }

  nextRecord(connection: Address, position: Position, signal: AbortSignal): Promise<NextRecord | undefined> {
    return this.run(connection, signal, async (source, inner) => source.partitions?.nextRecord(position, inner));
  }

  /**
   * A new snapshot of the groups at an address, judged with the existing history.
   * @param groups ids of the groups to return; absent: the group at the address, those of its topic, or else all
   */
  async readOnce(address: Address, groups: readonly string[] | undefined, signal: AbortSignal): Promise<LagSnapshot> {
    const { group, topic } = this.target(address);
    const ids = groups ?? (group === undefined ? undefined : [group]);
    const stream = this.includeStream(address);
    const monitor = this.monitor(address);
    const snapshot = await (ids ? monitor.once(signal, ids) : readAllGroups(monitor, signal));
    const wanted = ids && new Set(ids);
    const scope = stream ?? (ids ? undefined : topic);
    const chosen = snapshot.groups.filter(
      ({ sample }) => (!wanted || wanted.has(sample.id)) && (scope === undefined || mayRead(sample, scope)),
    );
    const absent = scope === undefined || chosen.length ? [] : await this.explainNoTopic(address, scope, signal);
    return { ...snapshot, groups: chosen, missing: [...absent, ...snapshot.missing] };
  }

  /** Says so if there is no topic or stream at an address, so that a mistyped name does not look like one without groups. */
  private async explainNoTopic(address: Address, name: string, signal: AbortSignal): Promise<readonly Missing[]> {
    const node = await this.parts.pool
      .run(address, signal, (session, inner) => session.find(address, inner))
      .catch(orFailure(signal));
    const isStream = this.offer(address)?.kinds.includes("stream");
    const what = isStream ? text("The stream {0}", name) : text("The topic {0}", name);
    if (isFailure(node)) return [{ what, why: node.what }];
    if (!isStream) return node ? [] : [{ what, why: text("There is no such topic or partition.") }];
    if (!node) return [{ what, why: text("There is no such key.") }];
    return node.offers?.includes("lag") ? [] : [{ what, why: text("The key is not known to be a stream.") }];
  }
}

/** Whether a group reads a topic. One whose offsets could not be read may do so. */
const mayRead = ({ partitions, problem }: GroupSample, topic: string): boolean =>
  partitions.length ? partitions.some((partition) => partition.topic === topic) : problem !== undefined;

/** Reads a second time if the first snapshot has new groups, and they are few enough to be read in detail. */
async function readAllGroups(monitor: LagMonitor, signal: AbortSignal): Promise<LagSnapshot> {
  const known = groupIds(monitor.last);
  const snapshot = await monitor.once(signal, known.length <= MAX_DETAILED_GROUPS ? known : []);
  const all = groupIds(snapshot);
  return all.length <= MAX_DETAILED_GROUPS && all.some((id) => !known.includes(id))
    ? monitor.once(signal, all)
    : snapshot;
}

const groupIds = (snapshot: LagSnapshot | undefined): readonly string[] =>
  (snapshot?.groups ?? []).map(({ sample }) => sample.id);

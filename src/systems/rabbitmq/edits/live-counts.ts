import { orUnknown } from "../../../core/failure";
import { Channel } from "../client/channel";
import type { Queue } from "../client/queues";
import type { RabbitEditContext } from "./context";

/** Management statistics are seconds old. Where AMQP is reachable, `ready` is replaced by the current count. */
export async function withLiveCounts<T extends Queue>(
  { openAmqp }: RabbitEditContext,
  queues: readonly T[],
): Promise<readonly T[]> {
  const counts = new Map<T, number | undefined>();
  // A stream has no ready messages; its length comes from the statistics.
  const countable = queues.filter(({ type }) => type !== "stream");
  for (const [vhost, own] of Map.groupBy(countable, (queue) => queue.vhost)) {
    const connection = await openAmqp(vhost).catch(orUnknown);
    if (!connection) continue;
    const channel = new Channel(connection);
    try {
      for (const queue of own) counts.set(queue, await channel.countReady(queue.name).catch(orUnknown));
    } finally {
      await connection.close();
    }
  }
  return queues.map((queue) => ({ ...queue, ready: counts.get(queue) ?? queue.ready }));
}

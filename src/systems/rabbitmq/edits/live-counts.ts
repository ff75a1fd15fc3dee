import { orUnknown } from "../../../core/failure";
import type { Amqp } from "../client/amqp";
import { Channel } from "../client/channel";
import type { Queue } from "../client/queues";
import type { RabbitEditContext } from "./context";

/** Management statistics are seconds old. Where AMQP is reachable, `ready` and `consumers` are the current counts. */
export const withLiveCounts = <T extends Queue>(
  context: RabbitEditContext,
  queues: readonly T[],
): Promise<readonly T[]> => useLiveCounts(context, queues, async (counted) => counted);

/** Like `withLiveCounts`, for a write that depends on the counts. No request comes between them and `use`. */
export async function useLiveCounts<T extends Queue, Result>(
  { openAmqp }: RabbitEditContext,
  queues: readonly T[],
  use: (counted: readonly T[]) => Promise<Result>,
): Promise<Result> {
  const counts = new Map<T, Pick<Queue, "ready" | "consumers"> | undefined>();
  // A stream has no ready messages; its length comes from the statistics.
  const countable = queues.filter(({ type }) => type !== "stream");
  let connection: Amqp | undefined;
  try {
    for (const [vhost, own] of Map.groupBy(countable, (queue) => queue.vhost)) {
      await connection?.close();
      connection = await openAmqp(vhost).catch(orUnknown);
      if (!connection) continue;
      const channel = new Channel(connection);
      for (const queue of own) counts.set(queue, await channel.readCounts(queue.name).catch(orUnknown));
    }
    return await use(queues.map((queue) => ({ ...queue, ...counts.get(queue) })));
  } finally {
    await connection?.close();
  }
}

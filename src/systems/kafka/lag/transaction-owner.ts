import type { Position, TransactionOwner } from "../../../core/contract/lag";
import type { Cluster } from "../client/cluster";
import { findFirstRecord } from "../records/first-record";

/** The transaction's first record has its producer ID. All brokers are asked for that, since its coordinator is unknown. */
export async function findTransactionOwner(
  cluster: Cluster,
  position: Position,
): Promise<TransactionOwner | undefined> {
  const { entry } = await findFirstRecord(cluster, position, position.offset);
  if (!entry?.transactional || entry.outcome !== "unstable") return undefined;
  const filters = { stateFilters: ["Ongoing"], producerIdFilters: [entry.producerId] };
  const { responses } = await cluster.each(cluster.brokers, async (id, inner) => {
    const listed = await inner.askNode(id, "ListTransactions", filters);
    const transactionalIds = listed.list("transactionStates").map((state) => state.string("transactionalId"));
    if (!transactionalIds.length) return [];
    return (await inner.askNode(id, "DescribeTransactions", { transactionalIds })).list("transactionStates");
  });
  const state = [...responses.values()].flat().find((one) => !one.number("errorCode"));
  if (!state) return undefined;
  const timesOutAt = Number(state.bigint("transactionStartTimeMs")) + state.number("transactionTimeoutMs");
  return { id: state.string("transactionalId"), timesOutAt };
}

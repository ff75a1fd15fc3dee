import type { SendTarget, SentRecord } from "../../../../core/contract/edit";
import { groupBy } from "../../../../core/group-by";
import { count, type Text, text } from "../../../../core/text";
import { assertUsable, type CheckedDraft, invalid, reviewList } from "../../../kit/edits";
import type { KafkaEditContext } from "../context";
import { topicNameProblem } from "../typed";
import { compactionLoss, isCompacted } from "./compaction";
import { countRecords, type PartitionQueue, sendQueues } from "./send-batches";
import { assertReadable, buildPreviews, compareSchemas } from "./send-formats";
import { inLogOrder, route, targetTopic } from "./send-routes";
import { writableTopic } from "./write-record";

/** What planning has found out; it also holds for the rest of an interrupted edit. */
interface Findings {
  readonly compacted: ReadonlyMap<string, boolean | undefined>;
  readonly sideEffects: readonly Text[];
}

/** Plans to write records once more, with their keys, values and headers as they are. */
export async function sendAgain(
  context: KafkaEditContext,
  selected: readonly SentRecord[],
  to: SendTarget,
): Promise<CheckedDraft<KafkaEditContext>> {
  const records = inLogOrder(selected.filter(({ outcome }) => !outcome));
  const omitted = omissions(selected);
  const [first] = records;
  if (!first) throw invalid(text("There are no records to send."), omitted[0]);
  const sideEffects = [...omitted];
  const compacted = new Map<string, boolean | undefined>();
  const queues: PartitionQueue[] = [];
  for (const [name, own] of groupBy(records, (record) => targetTopic(record, to))) {
    assertUsable(name, topicNameProblem(name));
    sideEffects.push(...(await compareSchemas(context, name, own)));
    const topic = await writableTopic(context, name);
    await assertReadable(context, name, own);
    compacted.set(name, await isCompacted(context, name));
    const routes = await route(context, topic, own);
    sideEffects.push(...routes.sideEffects);
    for (const [partition, queued] of routes.byPartition) queues.push({ topic, partition, records: queued });
  }
  const writes = records.length === 1 ? await buildPreviews(context, targetTopic(first, to), first) : [];
  return { ...buildDraft(queues, { compacted, sideEffects }), writes };
}

/** A copy is not part of a transaction, so consumers would get what was never committed. */
function omissions(records: readonly SentRecord[]): readonly Text[] {
  const aborted = records.filter(({ outcome }) => outcome === "aborted").length;
  const unstable = records.filter(({ outcome }) => outcome === "unstable").length;
  return [
    ...(aborted ? [text("Records skipped because their transaction was aborted: {0}.", count(aborted))] : []),
    ...(unstable
      ? [text("Records skipped because a transaction was still open during the search: {0}.", count(unstable))]
      : []),
  ];
}

function buildDraft(queues: readonly PartitionQueue[], findings: Findings): CheckedDraft<KafkaEditContext> {
  const total = countRecords(queues);
  const topics = [...groupBy(queues, ({ topic }) => topic.name)].map(([topic, own]) => ({
    topic,
    compacted: findings.compacted.get(topic),
    records: own.flatMap(({ records }) => records),
  }));
  const lines = queues.flatMap(({ topic, partition, records }) =>
    records.map(({ name }) => `${name} → ${topic.name}/${partition}`),
  );
  return {
    question:
      total === 1
        ? text("Send {0} again?", queues[0]?.records[0]?.name ?? "")
        : text("Send {0} records again?", count(total)),
    destroys: compactionLoss(topics),
    sideEffects: [
      ...(queues.some(({ followsUnconfirmed }) => followsUnconfirmed)
        ? [
            text(
              "Unconfirmed records are not sent again. Check them first: if they are missing, these will arrive out of order.",
            ),
          ]
        : []),
      ...findings.sideEffects,
      text("The copies get new offsets and timestamps, and belong to no transaction."),
    ],
    writes: [],
    detail: [
      ...topics.map(({ topic, records }) => text("To {0}: {1}.", topic, count(records.length))),
      text("Keys, values and headers are unchanged. Consumers receive the records as new ones."),
    ],
    button: text("Send"),
    review: reviewList(text("Records to send"), lines),
    async run(context, progress) {
      const { unsent, ...outcome } = await sendQueues(context, queues, progress);
      return unsent.length ? { ...outcome, rest: buildDraft(unsent, findings) } : outcome;
    },
  };
}

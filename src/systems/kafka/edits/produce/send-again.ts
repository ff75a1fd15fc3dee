import type { SendTarget, SentRecord } from "../../../../core/contract/edit";
import { groupBy } from "../../../../core/group-by";
import { count, plural, type Text, text } from "../../../../core/text";
import { assertUsable, type CheckedDraft, invalid, reviewList } from "../../../kit/edits";
import type { KafkaEditContext } from "../context";
import { describeOwners } from "../topic-owner";
import { topicNameProblem } from "../typed";
import { compactionLoss, isCompacted, keyRequired } from "./compaction";
import { areKeyed, compareWithNeighbors } from "./neighbors";
import { checkSchemaRules } from "./schema-rules";
import { countRecords, type PartitionQueue, sendQueues } from "./send-batches";
import { assertReadable, buildPreviews, compareSchemas, listWrittenParts } from "./send-formats";
import { comesFrom, inLogOrder, route, targetTopic } from "./send-routes";
import { type SampledRecord, sampleTopic } from "./topic-sample";
import { describeRepeatedIds } from "./usual-headers";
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
    if (compacted.get(name) && own.some(({ key }) => !key)) throw keyRequired(name);
    sideEffects.push(...(await describeOwners(context, [name])));
    let sampling: ReturnType<typeof sampleTopic> | undefined;
    const readSample = () => {
      sampling ??= sampleTopic(context, topic);
      return sampling;
    };
    const foreign = own.filter((record) => record.origin !== context.origin || !comesFrom(record, name));
    if (foreign.length) sideEffects.push(...(await describeDifferences(context, name, foreign, await readSample())));
    sideEffects.push(...describeRepeatedIds(own.filter((one) => one.origin === context.origin && one.topic === name)));
    const routes = await route(context, topic, own, readSample);
    sideEffects.push(...routes.sideEffects);
    for (const [partition, queued] of routes.byPartition) queues.push({ topic, partition, records: queued });
  }
  const writes = records.length === 1 ? await buildPreviews(context, targetTopic(first, to), first) : [];
  return { ...buildDraft(queues, { compacted, sideEffects }), writes };
}

/** How records that are new to a topic differ from what its consumers expect. */
async function describeDifferences(
  context: KafkaEditContext,
  topic: string,
  records: readonly SentRecord[],
  sample: readonly SampledRecord[] = [],
): Promise<readonly Text[]> {
  const differences = [...(await compareWithNeighbors(context, { topic, sample, records }))];
  const keyless = areKeyed(sample) ? records.filter(({ key }) => !key).length : 0;
  if (keyless)
    differences.push(
      plural(
        keyless,
        "1 record has no key, unlike the newest ones there.",
        "{0} records have no key, unlike the newest ones there.",
      ),
    );
  // The rules of the target's subjects are the same for all records, so one is enough.
  const example = records.find(({ value }) => value);
  for (const part of example ? listWrittenParts(topic, example) : [])
    differences.push(...(await checkSchemaRules(context, { ...part, isVerbatim: true })));
  return differences.map((difference) => text("{0}: {1}", topic, difference));
}

/** A copy is not part of a transaction, so consumers would get what was never committed. */
function omissions(records: readonly SentRecord[]): readonly Text[] {
  const aborted = records.filter(({ outcome }) => outcome === "aborted").length;
  const unstable = records.filter(({ outcome }) => outcome === "unstable").length;
  return [
    ...(aborted
      ? [
          plural(
            aborted,
            "Skips 1 record whose transaction was aborted.",
            "Skips {0} records whose transaction was aborted.",
          ),
        ]
      : []),
    ...(unstable
      ? [
          plural(
            unstable,
            "Skips 1 record, because a transaction was still open during the search.",
            "Skips {0} records, because a transaction was still open during the search.",
          ),
        ]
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
      ...topics.map(({ topic, records }) =>
        plural(records.length, "Sends 1 record to {1}.", "Sends {0} records to {1}.", topic),
      ),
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

import type { EditOutcome, EditStep } from "../../../../core/contract/edit";
import { Failure, isFailure } from "../../../../core/failure";
import { type Text, text } from "../../../../core/text";
import { portion, quantity } from "../../../../core/wording/quantity";
import { Tally } from "../../../kit/edits";
import { addressIn } from "../../call-context";
import { requireLeader, type Topic } from "../../client/metadata";
import { ErrorCode } from "../../client/protocol/errors";
import type { Fields } from "../../client/protocol/schema";
import {
  comparing,
  type KafkaEditContext,
  namingAcl,
  notDone,
  refusal,
  UncertainFailure,
  uncertainResponse,
} from "../context";
import { sameTopic, topicResource } from "../planned-topic";
import { mayBeDone, NOT_IN_RESPONSE } from "../uncertain-errors";
import { type Cut, recordsIn } from "./cuts";

/** Sends exactly the planned offsets, with one request to each leader. */
export async function sendCuts(
  context: KafkaEditContext,
  planned: Topic,
  cuts: readonly Cut[],
  progress: (step: EditStep) => void,
): Promise<EditOutcome> {
  const { name } = planned;
  const topic = await sameTopic(context, planned, notDeleted(name, cuts));
  const byLeader = [...Map.groupBy(cuts, ({ partition }) => requireLeader(topic, partition))];
  const tally = new Tally();
  const done: Cut[] = [];
  await tally.each(
    byLeader,
    context.signal,
    async ([leader, own], index) => {
      progress({ text: text("Deleting records of {0}", name), fraction: index / byLeader.length });
      const partitions = own.map(({ partition, newStart }) => ({ partitionIndex: partition, offset: newStart }));
      const fields = { topics: [{ name, partitions }], timeoutMs: context.brokerTimeout };
      const sending = comparing(context, () => sameTopic(context, planned, notDeleted(name, own)));
      const errors = await sending.send(leader, "DeleteRecords", fields, (response) => readErrors(response, name));
      for (const [code, some] of Map.groupBy(own, ({ partition }) => errors.get(partition) ?? NOT_IN_RESPONSE)) {
        if (code === ErrorCode.NONE) for (const cut of some) done.push(cut);
        else tally.fail(partitionFailure(code, name, some));
      }
    },
    (error, [, own]) => buildFailure(error, name, own),
    (rest) =>
      notDeleted(
        name,
        rest.flatMap(([, own]) => own),
      ),
  );
  tally.change(addressIn(context, "topics", name));
  tally.depart({ from: addressIn(context, "topics", name) });
  for (const { partition } of cuts) tally.change(addressIn(context, "topics", name, String(partition)));
  const summary = text(
    "Deleted up to {0} of {1}, in {2}.",
    quantity(recordsIn(done).deleted, "records"),
    name,
    portion(done.length, topic.partitions.length, "partitions"),
  );
  return tally.outcome(done.length ? [summary] : []);
}

function readErrors(response: Fields, name: string): ReadonlyMap<number, number> {
  const partitions =
    response
      .list("topics")
      .find((topic) => topic.string("name") === name)
      ?.list("partitions") ?? [];
  return new Map(partitions.map((partition) => [partition.number("partitionIndex"), partition.number("errorCode")]));
}

function partitionFailure(errorCode: number, name: string, cuts: readonly Cut[]): Failure {
  if (mayBeDone("DeleteRecords", errorCode)) return buildFailure(uncertainResponse(errorCode), name, cuts);
  const failure = refusal(errorCode, notDeleted(name, cuts));
  if (errorCode === ErrorCode.POLICY_VIOLATION) return onlyCompacted(name, failure.why);
  return namingAcl(failure, "Delete", topicResource(name));
}

export const onlyCompacted = (name: string, why?: Text): Failure =>
  new Failure({
    code: "invalid",
    what: text("Kafka does not delete records of {0}: its cleanup.policy does not include “delete”.", name),
    why,
    fix: text("Produce tombstones, or set cleanup.policy to “compact,delete” with Change Configuration."),
  });

function buildFailure(error: unknown, name: string, cuts: readonly Cut[]): Failure {
  if (error instanceof UncertainFailure)
    return error.about(
      text("It is not known whether records were deleted in {0}: partition {1}.", name, formatPartitions(cuts)),
    );
  const failure = notDone(error, notDeleted(name, cuts));
  if (isFailure(failure)) return failure;
  throw failure;
}

const notDeleted = (name: string, cuts: readonly Cut[]): Text =>
  text("No records were deleted in {0}: partition {1}.", name, formatPartitions(cuts));

const formatPartitions = (cuts: readonly Cut[]): string => cuts.map(({ partition }) => partition).join(", ");

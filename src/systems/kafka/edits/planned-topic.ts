import type { EditOutcome } from "../../../core/contract/edit";
import { Failure } from "../../../core/failure";
import { type Text, text } from "../../../core/text";
import { invalid } from "../../kit/edits";
import { fetchMetadata, isInternal, needTopic, type Topic, type TopicIdentity } from "../client/metadata";
import { type KafkaEditContext, notDone, UncertainFailure } from "./context";

/** The topic that an edit changes. Internal topics are refused. */
export async function editableTopic(context: KafkaEditContext, name: string): Promise<Topic> {
  const topic = await context.look((cluster) => needTopic(cluster, name));
  if (isInternal(topic)) throw invalid(text("{0} is an internal topic and cannot be changed here.", name));
  return topic;
}

/**
 * The current state of the topic that a plan is about. Rejects if it was recreated.
 * @param refused says what was not done
 */
export async function sameTopic(context: KafkaEditContext, planned: Topic, refused: Text): Promise<Topic> {
  const topic = await context
    .look((cluster) => needTopic(cluster, planned.name))
    .catch((error: unknown) => {
      throw notDone(error, refused);
    });
  if (topic.id !== planned.id)
    throw outdatedPlan(refused, text("The topic was deleted and created again in the meantime."));
  context.tieTo(topic);
  return topic;
}

/** Rejects if a topic whose ID the plan knows is gone or has another one. */
export async function assertSameTopics(
  context: KafkaEditContext,
  planned: readonly TopicIdentity[],
  refused: Text,
): Promise<void> {
  const ids = new Map(planned.flatMap(({ name, id }) => (id === undefined ? [] : [[name, id] as const])));
  if (!ids.size) return;
  const { topics } = await context.look((cluster) => fetchMetadata(cluster, [...ids.keys()]));
  const current = new Map(topics.map(({ name, id }) => [name, id]));
  for (const [name, id] of ids) {
    if (current.get(name) !== id) throw outdatedPlan(refused, describeReplacedTopics(name));
    context.tieTo({ name, id });
  }
}

export const describeReplacedTopics = (names: string): Text =>
  text("The topic was deleted or replaced, or this is another cluster: {0}.", names);

export const outdatedPlan = (what: Text, why: Text): Failure =>
  new Failure({ code: "changed", what, why, fix: text("Start again to see a new plan.") });

/** A validation changes nothing, so a lost response is an ordinary failure. */
export function validationFailed(error: unknown): never {
  throw error instanceof UncertainFailure ? error.failure : error;
}

/** The outcome of a single change without a response. Rethrows other errors. */
export function unconfirmedOutcome(error: unknown, what: Text, changed: EditOutcome["changed"]): EditOutcome {
  if (!(error instanceof UncertainFailure)) throw error;
  return { done: [], failed: [error.about(what)], left: [], changed };
}

export const topicResource = (name: string): Text => text("the topic {0}", name);

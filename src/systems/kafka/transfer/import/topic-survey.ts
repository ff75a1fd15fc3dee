import { isFailure, isUnanswered, orFailure } from "../../../../core/failure";
import { fetchUnsortedMetadata, isInternal, type Topic } from "../../client/metadata";
import type { KafkaEditContext } from "../../edits/context";
import { KeyWatch } from "../../edits/produce/key-watch";
import { type SampledRecord, sampleTopics } from "../../edits/produce/topic-sample";
import { topicNameProblem } from "../../edits/typed";
import { readLimits, type TopicLimits } from "./topic-limits";

/** What planning reads about a topic that records are written to. */
export interface TopicSurvey {
  readonly topic: Topic;
  readonly limits: TopicLimits;
  readonly sample: readonly SampledRecord[] | undefined;
  /** Present if the topic is compacted, and the user may read it. */
  readonly watch: KeyWatch | undefined;
}

/** Reads these topics with requests that they share. */
export async function surveyTopics(
  context: KafkaEditContext,
  topics: readonly Topic[],
): Promise<readonly TopicSurvey[]> {
  const [limits, samples] = await Promise.all([readLimits(context, topics), sampleTopics(context, topics)]);
  const watched = topics.filter((_, at) => limits[at]?.isCompacted && samples[at]);
  const watches = new Map((await KeyWatch.start(context, watched)).map((watch, at) => [watched[at], watch]));
  return topics.map((topic, at) => ({
    topic,
    limits: limits[at] as TopicLimits,
    sample: samples[at],
    watch: watches.get(topic),
  }));
}

/** The topics among these that can be written to. `writableTopic` explains why another cannot. */
export async function findWritable(context: KafkaEditContext, names: readonly string[]): Promise<readonly Topic[]> {
  const valid = names.filter((name) => !topicNameProblem(name));
  const metadata = await context
    .look((cluster) => fetchUnsortedMetadata(cluster, valid))
    .catch(orFailure(context.signal));
  if (isUnanswered(metadata)) throw metadata;
  if (isFailure(metadata)) return [];
  return valid.flatMap((name) => metadata.topics.get(name) ?? []).filter((topic) => !topic.error && !isInternal(topic));
}

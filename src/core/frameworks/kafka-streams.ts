// The topics and headers of Kafka Streams. An internal topic is called `<application ID>-<operator>-<suffix>`.

/** The header with the topic that a dead letter comes from. */
export const STREAMS_ORIGIN_HEADER = "__streams.errors.topic";

const INTERNAL_SUFFIX =
  /-(changelog|repartition|(subscription-(registration|response)|SUBSCRIPTION-(REGISTRATION|RESPONSE))(-\d+)?-topic)$/;
const OUTER_JOIN = /(OUTERSHARED-\d+|-shared-join)-store-changelog$/;
/** The topics of a foreign-key join, with a generated name or with that of `TableJoined`. */
const FOREIGN_KEY_JOIN = /-subscription-(registration|response|(?:state-)?store)(?:-\d+)?-(?:topic|changelog)$/i;

/** Whether a topic is named like an internal one. Generated names of joins are in capitals. */
export const isStreamsTopic = (topic: string): boolean => INTERNAL_SUFFIX.test(topic);

export const isChangelog = (topic: string): boolean => topic.endsWith("-changelog");

export const isRepartition = (topic: string): boolean => topic.endsWith("-repartition");

/** Whether a topic has the records of a left or outer join that wait for a partner. */
export const isOuterJoinStore = (topic: string): boolean => OUTER_JOIN.test(topic);

/** The role of a topic in a foreign-key join: `registration`, `response`, `store` or `state-store`. */
export const findJoinRole = (topic: string): string | undefined => FOREIGN_KEY_JOIN.exec(topic)?.[1]?.toLowerCase();

/** The application IDs that an internal topic may belong to, the shortest first. */
export function listApplicationIds(topic: string): readonly string[] {
  const words = topic.replace(INTERNAL_SUFFIX, "").split("-");
  return words.map((_, length) => words.slice(0, length).join("-")).filter(Boolean);
}

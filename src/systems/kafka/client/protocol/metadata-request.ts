import type { Fields, Struct } from "./schema";

/** The first version in which a server can be told not to create missing topics. */
export const WITHOUT_CREATING = 4;

const NO_ID = Buffer.alloc(16).toString("base64url");

/** @param names "all", or [] for the brokers alone */
export const buildMetadataRequest = (names: readonly string[] | "all"): Struct => ({
  topics: names === "all" ? null : names.map((name) => ({ name, topicId: NO_ID })),
  allowAutoTopicCreation: false,
  includeClusterAuthorizedOperations: false,
  includeTopicAuthorizedOperations: false,
});

/** The ID of a topic in the response; undefined before Kafka 2.8. */
export function readTopicId(topic: Fields): string | undefined {
  const id = topic.optionalString("topicId");
  return id === NO_ID ? undefined : id;
}

import { CONNECT_TOPICS } from "./kafka-connect";

/** Services that keep their state in ordinary topics, by the default and the usual names of those topics. */
const SERVICES: readonly { readonly name: string; readonly topics: RegExp; readonly singlePartition?: RegExp }[] = [
  { name: "Schema Registry", topics: /^_schemas$/, singlePartition: /^/ },
  { name: "Kafka Connect", topics: CONNECT_TOPICS, singlePartition: /configs?$/ },
  { name: "MirrorMaker", topics: /^mm2-.+\.internal$|\.checkpoints\.internal$/, singlePartition: /^mm2-configs\./ },
  { name: "Debezium", topics: /^(schema-?history|dbhistory)\./ },
  { name: "Confluent Platform", topics: /^_confluent[_-]/ },
];

/** The service that does not start if this topic has more than one partition. */
export const findSinglePartitionOwner = (topic: string): string | undefined =>
  SERVICES.find(({ topics, singlePartition }) => topics.test(topic) && singlePartition?.test(topic))?.name;

/** The service that keeps its state in a topic, judging by the name. */
export const findOwningService = (topic: string): string | undefined =>
  SERVICES.find(({ topics }) => topics.test(topic))?.name;

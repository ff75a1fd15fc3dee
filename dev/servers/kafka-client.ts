import { Kafka, type KafkaConfig, logLevel } from "kafkajs";
// Loading the extension's transport also stops the idle timer of the clients below.
import "../../src/systems/kafka/client/transport/kafkajs";

/** Replaces kafkajs' 1 s for a connection and 30 s for a request, which a busy machine exceeds. */
const TIMEOUT_MS = 120_000;

/** A silent kafkajs client that writes example and test data. */
export function kafkaClient(brokers: readonly string[], config: Partial<KafkaConfig> = {}): Kafka {
  return new Kafka({
    brokers: [...brokers],
    logLevel: logLevel.NOTHING,
    connectionTimeout: TIMEOUT_MS,
    requestTimeout: TIMEOUT_MS,
    ...config,
  });
}

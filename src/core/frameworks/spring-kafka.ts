// The headers that Spring Kafka and Spring Cloud Stream add to retries and dead letters.

/** Headers with the topic that a record comes from. */
export const SPRING_ORIGIN_HEADERS = ["kafka_dlt-original-topic", "kafka_original-topic", "x-original-topic"] as const;

/** The number of the attempt under `@RetryableTopic`. Retries with the same delay share one topic. */
export const SPRING_ATTEMPT_HEADER = "retry_topic-attempts";

/** Headers with a binary number, such as `kafka_dlt-original-offset` and `x-original-partition`. */
export const SPRING_NUMBER_HEADER =
  /^(kafka_|retry_topic-|x-original-)\S{0,48}(offset|partition|timestamp|attempts?)$/i;

/** Headers of retry topics, and those with which Spring Cloud Stream describes a failure. */
export const SPRING_RETRY_HEADER =
  /^(retry_topic-|kafka_(original|exception|key-exception)-|x-exception-|x-original-(topic|partition|offset|timestamp))/;

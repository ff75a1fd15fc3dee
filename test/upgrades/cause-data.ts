// The data behind the recorded results with `cause`. The fixtures of releases depend on it, so it must not change.
import { kafkaClient } from "../../dev/servers/kafka-client";
import { newTopics } from "../../dev/servers/new-topics";
import { servers } from "../../dev/servers/shared";
import { commit } from "../../dev/shop/commit";

const TOPIC = "upgrade-cause";

/** Both groups have stopped: the first at a malformed record, and the second without a cause. */
export const CAUSE_GROUPS = [`${TOPIC}-found`, `${TOPIC}-unknown`];

/** Writes the data to the shared Kafka, and deletes it afterwards. */
export async function withCauseData<T>(use: () => Promise<T>): Promise<T> {
  const kafka = kafkaClient(servers().kafka.brokers);
  const [admin, producer] = [kafka.admin(), kafka.producer()];
  const values = ['{"id":0}', '{"id":1}', '{"id":2}', '{"id":3,"city":"Ly', '{"id":4}', '{"id":5}'];
  try {
    await newTopics(admin, { topic: TOPIC, numPartitions: 1 });
    await producer.connect();
    await producer.send({ topic: TOPIC, messages: values.map((value) => ({ value })) });
    await Promise.all(
      CAUSE_GROUPS.map((group, index) => commit(kafka, group, TOPIC, [{ partition: 0, offset: `${3 + index}` }])),
    );
    return await use();
  } finally {
    await Promise.allSettled([admin.deleteGroups(CAUSE_GROUPS), admin.deleteTopics({ topics: [TOPIC] })]);
    await Promise.all([admin.disconnect(), producer.disconnect()]);
  }
}

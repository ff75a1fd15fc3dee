import { commit } from "../../shop/commit";
import { createShopClient, isEmpty } from "../../shop/topics";
import { connectUrl, putSink, startConnect } from "../connect/worker";
import type { KafkaServer } from "../shared";
import type { Neighbour, Place } from "./neighbour";

const TOPIC = "parcels";
const FAILING_SINK = "parcels-warehouse";

function awaitKafka({ kafka }: Place): Promise<KafkaServer> {
  if (!kafka) throw new Error("It needs Kafka.");
  return kafka();
}

/** A worker with two sinks, of which one fails. Its connection is a field of Kafka's. */
export const connect: Neighbour = {
  id: "connect",
  title: "Connect",
  port: 8083,
  forgets: true,
  start: async (place) => startConnect(await awaitKafka(place), place),
  async fill(place) {
    await writeParcels(await awaitKafka(place));
    await putSink(place.port, "parcels-archive", { topics: TOPIC });
    await putSink(place.port, FAILING_SINK, {
      topics: TOPIC,
      "required.field": "address",
      "connection.url": "jdbc:postgresql://warehouse/shop?user=shop&password=example-password",
    });
  },
  connection: (port) => ({ url: connectUrl(port) }),
};

async function writeParcels({ brokers }: KafkaServer): Promise<void> {
  const client = createShopClient(brokers);
  const [admin, producer] = [client.admin(), client.producer()];
  const messages = Array.from({ length: 40 }, (_, index) => ({
    value: JSON.stringify({ parcel: 1_000 + index, address: index === 12 ? null : `${index + 1} Harbor Road` }),
  }));
  try {
    await Promise.all([admin.connect(), producer.connect()]);
    if (!(await isEmpty(admin, TOPIC, 1))) return;
    await producer.send({ topic: TOPIC, messages });
    // A sink that fails on its first batch commits nothing, and so has no lag to show.
    await commit(client, `connect-${FAILING_SINK}`, TOPIC, [{ partition: 0, offset: "10" }]);
  } finally {
    await Promise.all([admin.disconnect(), producer.disconnect()]);
  }
}

import type { Admin, Kafka } from "kafkajs";
import { kafkaClient } from "../servers/kafka-client";
import { newTopics, offsetsOnceKnown } from "../servers/new-topics";
import { numbers, type Order } from "./catalogue";

/** A client that waits two minutes for a new broker's coordinators. A busy machine exceeds kafkajs' ten seconds. */
export const createShopClient = (brokers: readonly string[]): Kafka =>
  kafkaClient(brokers, { clientId: "example-shop", retry: { retries: 60, maxRetryTime: 2_000 } });

/** Creates the topic if it is missing. Returns false if it has records already: then it must not be changed. */
export async function isEmpty(admin: Admin, topic: string, numPartitions: number): Promise<boolean> {
  await newTopics(admin, { topic, numPartitions });
  const offsets = await offsetsOnceKnown(admin, topic);
  return offsets.every(({ high }) => high === "0");
}

/**
 * What only some orders have, for Fields to find: the stores stopped sending their till, and now and then
 * the app writes its delivery fee as text.
 */
function listExtras({ id, channel }: Order): object {
  const number = Number(id.replace(/\D/g, "")) % 1_000;
  if (channel === "shop") return number <= 240 ? { till: 1 + (number % 3) } : {};
  const fee = 290 + (number % 12) * 50;
  return channel === "app" ? { delivery: { fee: number % 20 ? fee : `${fee}` } } : {};
}

export function orderMessage(order: Order) {
  const random = numbers(order.at);
  const trace = Array.from({ length: 4 }, () =>
    Math.floor(random() * 2 ** 32)
      .toString(16)
      .padStart(8, "0"),
  ).join("");
  return {
    key: order.customer,
    value: JSON.stringify({ ...order, at: new Date(order.at).toISOString(), ...listExtras(order) }),
    headers: { "content-type": "application/json", source: order.channel, "trace-id": trace },
    timestamp: `${order.at}`,
  };
}

import type { KafkaServer } from "../servers/shared";
import { CUSTOMERS, PRODUCTS } from "./catalogue";
import { createShopClient, isEmpty } from "./topics";

/** The group keeps crashing on the record at `malformed`, which is cut off. */
export const REVIEWS = { topic: "reviews", group: "review-import", count: 120, malformed: 42 } as const;

/** Writes the reviews once. They have no retention, so the malformed one stays in the way until the user skips it. */
export async function fillReviews({ brokers }: KafkaServer): Promise<void> {
  const kafka = createShopClient(brokers);
  const [admin, producer] = [kafka.admin(), kafka.producer()];
  try {
    await admin.connect();
    if (!(await isEmpty(admin, REVIEWS.topic, 1))) return;
    const messages = Array.from({ length: REVIEWS.count }, (_, n) => {
      const product = PRODUCTS[n % PRODUCTS.length]?.id;
      const value = JSON.stringify({ product, stars: 5 - (n % 3), customer: CUSTOMERS[n % CUSTOMERS.length] });
      return { value: n === REVIEWS.malformed ? value.slice(0, -5) : value };
    });
    await producer.connect();
    await producer.send({ topic: REVIEWS.topic, messages });
  } finally {
    await Promise.all([admin.disconnect(), producer.disconnect()]);
  }
}

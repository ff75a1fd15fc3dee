import { Redis } from "ioredis";
import { newTopics, offsetsOnceKnown } from "../servers/new-topics";
import type { Servers } from "../servers/shared";
import { commit } from "../shop/commit";
import { HdfsWriter } from "../shop/logs";
import { createShopClient } from "../shop/topics";

const ORDERS = "checkout.orders";

/** The data of the example service before its first run: no locks, no waiting orders, and yesterday's orders in the cache. */
export async function fillCheckout({ redis, kafka, hdfs }: Servers): Promise<void> {
  await Promise.all([fillCache(redis), skipWaitingOrders(kafka), removeReceipts(hdfs)]);
}

/** The service has a Redis database of its own. */
const connect = ({ port }: Servers["redis"]): Redis => new Redis({ host: "127.0.0.1", port, db: 2 });

async function fillCache(server: Servers["redis"]): Promise<void> {
  const redis = connect(server);
  await redis
    .multi()
    .flushdb()
    .hset("checkout:revenue", "tea", 480)
    .exec()
    .finally(() => redis.disconnect());
  await addCachedOrders(server);
}

/** Adds those of yesterday's orders that are missing. They expire, and a finding needs them for comparison. */
export async function addCachedOrders(server: Servers["redis"]): Promise<void> {
  const redis = connect(server);
  const commands = redis.multi();
  for (let n = 0; n < 40; n++) {
    const order = { id: `K-${901 + n}`, customer: `C-${2001 + n}`, product: "tea", total: 12 };
    commands.set(`checkout:order:${order.id}`, JSON.stringify(order), "EX", 86_400, "NX");
  }
  await commands.exec().finally(() => redis.disconnect());
}

async function skipWaitingOrders({ brokers }: Servers["kafka"]): Promise<void> {
  const kafka = createShopClient(brokers);
  const admin = kafka.admin();
  try {
    await admin.connect();
    for (const topic of [ORDERS, "checkout.results"]) await newTopics(admin, { topic, numPartitions: 3 });
    const ends = await offsetsOnceKnown(admin, ORDERS);
    await commit(
      kafka,
      "checkout",
      ORDERS,
      ends.map(({ partition, high }) => ({ partition, offset: high })),
    );
  } finally {
    await admin.disconnect();
  }
}

async function removeReceipts(server: Servers["hdfs"]): Promise<void> {
  const hdfs = new HdfsWriter(server);
  await hdfs.folder("/tmp/checkout", "hadoop");
  await hdfs.remove("/tmp/checkout/receipts.csv");
}

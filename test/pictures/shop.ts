import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { fillCheckout } from "../../dev/demo/checkout-data";
import { writeCheckout } from "../../dev/demo/checkout-workspace";
import { fillExamples, startLiveExamples } from "../../dev/demo/examples";
import { startCluster } from "../../dev/servers/cluster";
import { LIBS } from "../../dev/servers/folders";
import { kafkaClient } from "../../dev/servers/kafka-client";
import type { Servers } from "../../dev/servers/shared";
import { TUTORIAL_TOPIC } from "../../dev/shop/orders";

export interface Shop {
  readonly servers: Servers;
  /** the folder with the example service */
  readonly workspace: string;
}

/** Starts the example shop of `npm start` with new data below `dir`, on free ports. `stopCluster(dir)` ends it. */
export async function startShop(dir: string): Promise<Shop> {
  const servers = await startCluster({ dir, libs: LIBS, ports: "free", progress: console.log });
  await fillExamples(servers, console.log);
  await deleteTutorialTopic(servers);
  await startLiveExamples(servers, console.log);
  const workspace = join(dir, "shop");
  mkdirSync(workspace, { recursive: true });
  writeCheckout(workspace, servers);
  await fillCheckout(servers);
  return { servers, workspace };
}

/** The tutorial's topic is no part of the shop. */
async function deleteTutorialTopic({ kafka }: Servers): Promise<void> {
  const admin = kafkaClient(kafka.brokers, { clientId: "pictures" }).admin();
  await admin.connect();
  try {
    await admin.deleteTopics({ topics: [TUTORIAL_TOPIC] });
  } finally {
    await admin.disconnect();
  }
}

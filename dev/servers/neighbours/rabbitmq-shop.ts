import { readFileSync } from "node:fs";
import { join } from "node:path";
import { connect } from "amqplib";
import { ordersUntil, PRODUCTS } from "../../shop/catalogue";
import type { Place } from "./neighbour";

/** The queues of the example shop, and how orders get there. */

export const LOGIN = { username: "guest", password: "guest" };

export const amqpPort = (dir: string): number => JSON.parse(readFileSync(join(dir, "node.json"), "utf8")).amqp;

const VHOST = "/";
const queue = (name: string, type: string, more: object = {}, vhost = VHOST) => ({
  name,
  vhost,
  durable: true,
  auto_delete: false,
  arguments: { "x-queue-type": type, ...more },
});
const binding = (source: string, destination: string, key: string, more: object = {}) => ({
  source,
  vhost: VHOST,
  destination,
  destination_type: "queue",
  routing_key: key,
  arguments: more,
});
const exchange = (name: string, type: string) => ({
  name,
  vhost: VHOST,
  type,
  durable: true,
  auto_delete: false,
  internal: false,
  arguments: {},
});
const FAILED = { "x-dead-letter-exchange": "", "x-dead-letter-routing-key": "payments.failed" };

const DEFINITIONS = {
  vhosts: [{ name: VHOST }, { name: "reports" }],
  permissions: ["reports"].map((vhost) => ({ user: "guest", vhost, configure: ".*", write: ".*", read: ".*" })),
  exchanges: [exchange("orders", "topic"), exchange("pictures", "headers")],
  queues: [
    queue("payments", "quorum", FAILED),
    queue("payments.failed", "classic"),
    queue("mail", "classic"),
    queue("仓库/stock", "classic"),
    queue("thumbnails", "classic"),
    queue("audit", "stream", { "x-max-length-bytes": 20_000_000, "x-stream-max-segment-size-bytes": 1_000_000 }),
    queue("nightly/export", "classic", {}, "reports"),
  ],
  bindings: [
    binding("orders", "payments", "order.created"),
    binding("orders", "mail", "order.*"),
    binding("orders", "仓库/stock", "order.paid"),
    binding("orders", "audit", "#"),
    binding("pictures", "thumbnails", "", { "x-match": "all", format: "png" }),
  ],
  policies: [
    {
      vhost: VHOST,
      name: "mail-limit",
      pattern: "^mail$",
      "apply-to": "queues",
      definition: { "max-length": 5_000 },
      priority: 0,
    },
  ],
};

export async function callManagement(port: number, method: string, path: string, body?: object): Promise<unknown> {
  const login = Buffer.from(`${LOGIN.username}:${LOGIN.password}`).toString("base64");
  const headers = { authorization: `Basic ${login}`, "content-type": "application/json" };
  const answer = await fetch(`http://127.0.0.1:${port}/api/${path}`, {
    method,
    headers,
    ...(body ? { body: JSON.stringify(body) } : {}),
  });
  const said = await answer.text();
  if (!answer.ok) throw new Error(`${method} ${path}: ${answer.status} ${said}`);
  return said ? JSON.parse(said) : undefined;
}

/** the first bytes of a PNG file */
const PNG = Buffer.from("89504e470d0a1a0a0000000d49484452", "hex");

/** Payments that wait, some of which were refused, mail that nobody sends, and pictures. */
export async function fillShop({ dir, port }: Place): Promise<void> {
  await callManagement(port, "POST", "definitions", DEFINITIONS);
  const connection = await connect({ hostname: "127.0.0.1", port: amqpPort(dir), ...LOGIN });
  const channel = await connection.createConfirmChannel();
  for (const { id, customer, at, total, lines } of ordersUntil(Date.now(), 60)) {
    const options = {
      persistent: true,
      contentType: "application/json",
      messageId: id,
      timestamp: Math.floor(at / 1_000),
    };
    const message = Buffer.from(JSON.stringify({ order: id, customer, total, lines }));
    channel.publish("orders", "order.created", message, options);
  }
  for (const { id } of PRODUCTS)
    channel.publish("pictures", "", Buffer.concat([PNG, Buffer.from(id)]), {
      persistent: true,
      headers: { format: "png", product: id },
    });
  await channel.waitForConfirms();
  // The bank has refused a few payments.
  for (let refused = 0; refused < 5;) {
    const payment = await channel.get("payments");
    if (!payment) continue;
    channel.nack(payment, false, false);
    refused++;
  }
  // The end of a connection may overtake what a channel has still to send.
  await channel.close();
  await connection.close();
}

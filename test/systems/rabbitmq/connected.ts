import { type ConfirmChannel, connect } from "amqplib";
import type { OwnNeighbour } from "../../../dev/servers/neighbours/neighbour";
import { amqpPort, LOGIN } from "../../../dev/servers/neighbours/rabbitmq-shop";

/** Uses a channel of an ordinary client, and closes its connection. Messages that were not acknowledged go back. */
export async function connected<T>(
  { dir }: Pick<OwnNeighbour, "dir">,
  use: (channel: ConfirmChannel) => Promise<T>,
  vhost = "/",
  localPort?: number,
): Promise<T> {
  // With Nagle's algorithm, each request that follows one without a response would wait 40 ms.
  const options = { noDelay: true, localPort, clientProperties: { connection_name: "test program" } };
  const connection = await connect({ hostname: "127.0.0.1", port: amqpPort(dir), vhost, ...LOGIN }, options);
  try {
    return await use(await connection.createConfirmChannel());
  } finally {
    await connection.close();
  }
}

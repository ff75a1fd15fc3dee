import assert from "node:assert/strict";
import type { GetMessage, Options } from "amqplib";
import type { OwnNeighbour } from "../../../dev/servers/neighbours/neighbour";
import { callManagement } from "../../../dev/servers/neighbours/rabbitmq-shop";
import { eventually } from "../../workbench/eventually";
import { connected } from "./connected";

export const numbers = (length: number): number[] => Array.from({ length }, (_, index) => index);

/** Sets up and reads queues without the extension's code. */
export class Broker {
  constructor(private readonly server: () => OwnNeighbour) {}

  put(path: string, body: object): Promise<unknown> {
    return callManagement(this.server().port, "PUT", path, body);
  }

  /** Waits until the management API has statistics for a queue. */
  async counted(queue: string, ready = 0): Promise<void> {
    const read = async () => JSON.stringify(await callManagement(this.server().port, "GET", `queues/%2F/${queue}`));
    await eventually(
      `statistics of ${queue}`,
      read,
      (json) => json.includes(`"messages_ready":${ready},`) && json.includes("effective_policy_definition"),
    );
  }

  fill(key: string, length: number, options: Options.Publish = {}, exchange = ""): Promise<void> {
    return connected(this.server(), async (channel) => {
      for (const number of numbers(length)) channel.publish(exchange, key, Buffer.from(`${number}`), options);
      await channel.waitForConfirms();
    });
  }

  /** Waits until a queue has so many ready messages. */
  async holds(queue: string, length: number): Promise<void> {
    await connected(this.server(), (channel) =>
      eventually(
        `${length} in ${queue}`,
        () => channel.checkQueue(queue),
        ({ messageCount }) => messageCount === length,
      ),
    );
  }

  /** Consumes all ready messages. */
  drain(queue: string): Promise<GetMessage[]> {
    return connected(this.server(), async (channel) => {
      const messages: GetMessage[] = [];
      const get = () => channel.get(queue, { noAck: true });
      for (let next = await get(); next; next = await get()) messages.push(next);
      return messages;
    });
  }

  async drainNumbers(queue: string): Promise<number[]> {
    return (await this.drain(queue)).map(({ content }) => Number(content));
  }

  /** Rejects the first messages, and waits until the dead-letter queue has them. */
  reject(queue: string, length: number, deadLetterQueue: string, total = length): Promise<void> {
    return connected(this.server(), async (channel) => {
      for (const _ of numbers(length))
        channel.reject((await channel.get(queue)) || assert.fail(`${queue} is empty`), false);
      await eventually(
        "dead letters",
        () => channel.checkQueue(deadLetterQueue),
        ({ messageCount }) => messageCount === total,
      );
    });
  }
}

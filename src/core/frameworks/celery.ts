// What Celery declares in RabbitMQ.

/** Whether workers broadcast commands, replies or events through an exchange, usually with nobody listening. */
export const isCeleryControlExchange = (name: string): boolean => name.endsWith(".pidbox") || name === "celeryev";

/**
 * Whether a queue was declared for tasks, in a virtual host that Celery uses: it gets an exchange of the same name.
 * @param exchanges the types of the exchanges by name
 */
export const isCeleryQueue = (queue: string, exchanges: ReadonlyMap<string, string>): boolean =>
  exchanges.get(queue) === "direct";

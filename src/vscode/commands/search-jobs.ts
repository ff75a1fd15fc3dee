import { systems } from "../../systems/index";

const listSystemsExcept = (...excluded: string[]): string[] =>
  systems.map(({ id }) => id).filter((id) => !excluded.includes(id));

/**
 * The palette's commands for what a search can do, each with the ids of its systems. A search of RabbitMQ reads no
 * messages, and one of HDFS lists files, which “Download…” exports.
 */
export const SEARCH_JOBS = {
  count: listSystemsExcept("rabbitmq"),
  findDuplicates: listSystemsExcept("rabbitmq"),
  export: listSystemsExcept("rabbitmq", "hdfs"),
  "kafka.replay": ["kafka"],
};

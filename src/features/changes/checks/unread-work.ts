import type { ListedCheck } from "./check";
import { unconsumed } from "./unconsumed";
import { kafkaGroups, recheckGroup } from "./unread-work/kafka-groups";
import { rabbitQueues, recheckQueue } from "./unread-work/rabbit-queues";
import { recheckStream, redisStreams } from "./unread-work/redis-streams";

export const UNREAD_WORK: readonly ListedCheck[] = [
  { rules: ["unconsumed"], check: unconsumed, needs: "records" },
  {
    rules: ["unconsumed", "commit-short"],
    check: kafkaGroups,
    recheck: recheckGroup,
    needs: "records",
    runsWithoutChanges: true,
  },
  {
    rules: ["unconsumed", "unacknowledged"],
    check: redisStreams,
    recheck: recheckStream,
    runsWithoutChanges: true,
  },
  {
    rules: ["unconsumed", "unacknowledged", "unrouted"],
    check: rabbitQueues,
    recheck: recheckQueue,
    runsWithoutChanges: true,
  },
];

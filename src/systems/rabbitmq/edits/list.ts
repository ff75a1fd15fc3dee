import type { Edit } from "../../../core/contract/edit";
import { text } from "../../../core/text";

const onQueue = { on: ["rabbitmq.queue"], goTo: "goToQueue" };

export const EDITS_OF_RABBITMQ: readonly Edit[] = [
  {
    id: "publish",
    title: text("Publish Message…"),
    on: ["rabbitmq.queue", "rabbitmq.exchange"],
    goTo: "goToExchange",
    group: "create",
  },
  { ...onQueue, id: "peek", title: text("Peek Messages…"), group: "transfer" },
  { ...onQueue, id: "move", title: text("Move Messages…"), group: "transfer" },
  { ...onQueue, id: "purge", title: text("Purge…"), many: true, group: "remove" },
  { ...onQueue, id: "deleteQueue", title: text("Delete…"), many: true, group: "remove", key: "delete" },
];

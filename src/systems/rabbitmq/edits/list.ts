import { segmentText } from "../../../core/address";
import { shown } from "../../../core/bytes";
import type { Edit } from "../../../core/contract/edit";
import { text } from "../../../core/text";
import { nameIn } from "../tree/target";

const onQueue = { on: ["rabbitmq.queue"], goTo: "goToQueue" };
const publishing = { on: ["rabbitmq.queue", "rabbitmq.exchange"], goTo: "goToExchange", group: "create" } as const;

export const EDITS_OF_RABBITMQ: readonly Edit[] = [
  {
    ...publishing,
    id: "publishInEditor",
    title: text("Publish Message…"),
    opens: "draft",
    labelDraft(connection, { path }) {
      const [vhost = "", , name] = path.map(segmentText);
      return text("Publish to {0} › {1}…", connection, shown(nameIn(vhost, name || "amq.default")));
    },
  },
  { ...publishing, id: "publish", title: text("Publish from File…"), isMenuOnly: true },
  { ...onQueue, id: "peek", title: text("Peek Messages…"), group: "transfer" },
  { ...onQueue, id: "sendBack", title: text("Send Dead Letters Back…"), group: "transfer" },
  { ...onQueue, id: "move", title: text("Move Messages…"), group: "transfer" },
  { ...onQueue, id: "purge", title: text("Purge…"), many: true, group: "remove" },
  { ...onQueue, id: "deleteQueue", title: text("Delete…"), many: true, group: "remove", key: "delete" },
];

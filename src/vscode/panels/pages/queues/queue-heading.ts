// The heading of the table of queues, and of a queue's page.
import type { QueuePlace } from "../../../../core/contract/queues";
import { text } from "../../../../core/text";
import type { QueueSnapshot } from "../../../../observer/pages/queue-reading";
import type { Action, Heading } from "../../../../webview/shared/heading";
import type { TableWriter } from "../../frame/table-writer";
import { SHOW_IN_TREE } from "../../frame/tabs/list-tab";
import { QUEUE_EDITS } from "./queue-edits";

export const OPEN_JSON = "openJson";
export const SHOW_LAG = "showLag";

const LINKS = [
  { id: SHOW_LAG, label: text("Show in Consumer Lag"), icon: "graph-line" },
  { id: OPEN_JSON, label: text("Open as JSON"), icon: "json" },
  SHOW_IN_TREE,
];

export function buildQueueHeading(
  write: TableWriter,
  { queue, vhost }: QueuePlace,
  snapshot: QueueSnapshot | undefined,
): Heading {
  const { page, list } = snapshot ?? {};
  const toAction = (action: typeof SHOW_IN_TREE): Action => ({ ...action, label: write.say(action.label) });
  const facts = ((page ?? list)?.facts ?? []).map((fact) =>
    write.fact(fact.text, { title: fact.note, ...(fact.isTrouble && { tone: "warning" }) }),
  );
  if (queue === undefined) return { name: write.say(text("Queues")), icon: "inbox", badge: vhost, facts };
  const { publish, peek, sendBack, move, purge } = QUEUE_EDITS;
  const primary = page?.deadLetters ? sendBack : publish;
  const edits = [publish, ...(page?.unreadable ? [] : [peek, sendBack, move, purge]), QUEUE_EDITS.delete];
  return {
    name: queue,
    icon: "inbox",
    badge: [write.say(page?.kind ?? text("Queue")), vhost].filter(Boolean).join(" · "),
    facts,
    primary: page && { id: primary.id, label: write.say(primary.label) },
    menu: [...LINKS, ...edits.filter((edit) => edit !== primary)].map(toAction),
  };
}

import { child } from "../../../core/address";
import type { TabColumn, TabRow, TabTable } from "../../../core/contract/place-page";
import { orFailure } from "../../../core/failure";
import { count, plural, text } from "../../../core/text";
import { allQueues, queuesOfVhost } from "../client/queues";
import { toQueueId } from "../dead-letters/sources";
import { listHiddenQueues } from "../lag/source";
import type { PageContext } from "./context";
import { countCell, findProblem, NO_STATISTICS, nameCell, rateCell, sumUp } from "./figures";

const COLUMNS: readonly TabColumn[] = [
  { id: "name", label: text("Queue"), content: "text", minWidth: 160 },
  { id: "ready", label: text("Ready"), minWidth: 80, help: text("Messages that wait for a consumer.") },
  {
    id: "unacked",
    label: text("Unacked"),
    minWidth: 85,
    help: text("Messages that a consumer holds and has not yet acknowledged."),
  },
  { id: "consumers", label: text("Consumers") },
  { id: "published", label: text("Published"), help: text("Messages published per second.") },
  { id: "consumed", label: text("Consumed"), help: text("Messages consumed per second.") },
  { id: "type", label: text("Type"), content: "text", minWidth: 80 },
];

/** @param vhost undefined: all virtual hosts */
export async function readQueueList(
  { api, visibility, finder, top }: PageContext,
  vhost: string | undefined,
  signal: AbortSignal,
): Promise<TabTable> {
  const queues = await (vhost === undefined ? allQueues(api, signal) : queuesOfVhost(api, vhost, signal));
  const [dead, hasStatistics, hidden] = await Promise.all([
    finder.findAmong(queues, signal),
    visibility.hasStatistics(signal),
    vhost === undefined
      ? visibility.hiddenVhosts(new Set(queues.map((queue) => queue.vhost)), signal).catch(orFailure(signal))
      : [],
  ]);
  const rows = queues.map((queue): TabRow => {
    const id = toQueueId(queue);
    const name = nameCell(vhost === undefined ? id : queue.name);
    const isKept = queue.type === "stream" && queue.ready !== undefined;
    return {
      id,
      title: name.text,
      address: child(top, queue.vhost, "queues", queue.name),
      problem: findProblem(queue, dead.get(id)),
      cells: {
        name,
        ready: { ...countCell(queue.ready), ...(isKept && { text: text("{0} kept", count(queue.ready)) }) },
        unacked: countCell(queue.unacknowledged),
        consumers: countCell(queue.consumers),
        published: rateCell(queue.in),
        consumed: rateCell(queue.out),
        type: { ...nameCell(queue.type), isMuted: true },
      },
    };
  });
  const unlisted = listHiddenQueues(hidden);
  return {
    facts: [{ text: plural(rows.length, "1 queue", "{0} queues") }, ...sumUp(queues, !unlisted.length)],
    columns: COLUMNS,
    rows,
    empty: unlisted.length ? undefined : text("There are no queues."),
    missing: [...unlisted, ...(hasStatistics ? [] : [NO_STATISTICS])],
  };
}

import { type Address, child } from "../../../core/address";
import type { TabColumn, TabRow, TabTable } from "../../../core/contract/place-page";
import type { QueuePage } from "../../../core/contract/queues";
import { formatReason, isFailure, orFailure } from "../../../core/failure";
import { count, type Text, text, verbatim } from "../../../core/text";
import { nameSources } from "../../../core/wording/dead-letter-text";
import { type Fields, fieldsIn, pairsIn, textIn } from "../client/api";
import { needQueue, POLICY, type Queue, queueIn } from "../client/queues";
import { NO_STREAM } from "../documents/document";
import { exchangeLabel } from "../tree/nodes";
import { readConsumers } from "./consumers";
import type { PageContext } from "./context";
import { findProblem, nameCell, rateCell, sumUp } from "./figures";

const KINDS: ReadonlyMap<string, Text> = new Map([
  ["quorum", text("Quorum queue")],
  ["stream", text("Stream")],
]);

export async function readQueuePage(
  context: PageContext,
  vhost: string,
  name: string,
  signal: AbortSignal,
): Promise<QueuePage> {
  const { api, finder, peeked, top } = context;
  const fields = await needQueue(api, vhost, name, signal);
  const queue = queueIn({ ...fields, vhost, name });
  const address = child(top, vhost, "queues", name);
  const [{ letters, targets }, bindings, consumers] = await Promise.all([
    finder.findAround(queue, signal),
    readBindings(context, queue, signal),
    readConsumers(context, fields, address, signal),
  ]);
  const problem = findProblem(queue, letters);
  const isStream = queue.type === "stream";
  const plain = [
    isStream && queue.ready !== undefined && text("{0} kept", count(queue.ready)),
    (queue.in ?? 0) > 0 && text("{0} published", rateCell(queue.in).text),
    (queue.out ?? 0) > 0 && text("{0} consumed", rateCell(queue.out).text),
    targets.length > 0 && text("Dead letters go to {0}", nameSources(targets)),
  ];
  return {
    kind: KINDS.get(queue.type) ?? text("Queue"),
    facts: [
      ...(problem ? [{ text: problem.text, isTrouble: true }] : []),
      ...sumUp([queue]),
      ...plain.flatMap((fact) => (fact ? { text: fact } : [])),
    ],
    tabs: { consumers, bindings, configuration: listSettings(fields, address) },
    unreadable: isStream ? NO_STREAM : undefined,
    deadLetters: letters,
    peek: peeked.getPeek(vhost, name),
  };
}

async function readBindings({ api, top }: PageContext, { vhost, name }: Queue, signal: AbortSignal): Promise<TabTable> {
  const bindings = await api
    .list("GET /api/queues/{vhost}/{queue}/bindings", [vhost, name], signal)
    .catch(orFailure(signal));
  const columns: readonly TabColumn[] = [
    { id: "exchange", label: text("Exchange"), content: "text", minWidth: 180 },
    { id: "routingKey", label: text("Routing Key"), content: "text", minWidth: 180 },
    { id: "arguments", label: text("Arguments"), content: "prose" },
  ];
  if (isFailure(bindings))
    return { columns, rows: [], missing: [{ what: text("Bindings"), why: formatReason(bindings) }] };
  const rows = bindings.map((binding): TabRow => {
    const source = textIn(binding, "source");
    const [title, pairs] = [verbatim(exchangeLabel(source)), pairsIn(binding, "arguments")];
    return {
      id: JSON.stringify([source, binding.properties_key]),
      title,
      address: child(top, vhost, "exchanges", source),
      cells: {
        exchange: { text: title, isMuted: source === "" },
        routingKey: nameCell(textIn(binding, "routing_key") || '""'),
        ...(pairs && { arguments: { text: verbatim(pairs) } }),
      },
    };
  });
  return { columns, rows, count: rows.length, missing: [] };
}

const PROPERTIES = [
  "type",
  "durable",
  "auto_delete",
  "exclusive",
  "delivery_limit",
  "node",
  "members",
  "policy",
  "operator_policy",
];

/** An argument and a policy for the same setting are both listed, since which of them applies differs by setting. */
function listSettings(queue: Fields, address: Address): TabTable {
  const toRows = (origin: string, source: Text, entries: readonly (readonly [string, unknown])[]) =>
    entries
      .filter(([, value]) => value !== undefined && value !== null)
      .map(
        ([name, value]): TabRow => ({
          id: `${origin} ${name}`,
          title: nameCell(name).text,
          address,
          cells: {
            name: nameCell(name),
            value: nameCell(typeof value === "string" && value ? value : JSON.stringify(value)),
            source: { text: source, isMuted: true },
          },
        }),
      );
  return {
    columns: [
      { id: "name", label: text("Name"), content: "text", minWidth: 200 },
      { id: "value", label: text("Value"), content: "text", minWidth: 180 },
      { id: "source", label: text("Source"), content: "text" },
    ],
    rows: [
      ...toRows("argument", text("Argument"), Object.entries(fieldsIn(queue.arguments))),
      ...toRows("policy", text("Policy"), Object.entries(fieldsIn(queue[POLICY]))),
      ...toRows(
        "queue",
        text("Queue"),
        PROPERTIES.map((name) => [name, queue[name]]),
      ),
    ],
    missing: POLICY in queue ? [] : [{ what: text("Policy"), why: text("RabbitMQ has not reported it.") }],
  };
}

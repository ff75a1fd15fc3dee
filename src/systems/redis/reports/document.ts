import type { Fact } from "../../../core/contract/fact";
import { Failure, isFailure, orFailure } from "../../../core/failure";
import { count, joinSentences, type Text, text, verbatim } from "../../../core/text";
import type { Decoded } from "../../../core/values/decoded";
import { decodedJson } from "../../../core/values/decoded-json";
import type { Piece } from "../../kit/document-part";
import { type Command, fullName } from "../allowed";
import type { Opened } from "../client/connect";
import { requireReply, type ServerNode } from "../client/deployment";
import { isRefusal, refusalText } from "../client/refusals";
import { infoIn, numberIn, type Reply } from "../client/replies";
import { clientsContent, infoContent, slowLogContent } from "./contents";
import { summarizeInfo } from "./info-summary";
import type { ReportId } from "./rows";

/** Clients or slow commands in one document, shared by the nodes; each node gets at least the second number. */
const MAX_ITEMS = 1_000;
const MIN_ITEMS_PER_NODE = 10;

interface Report {
  /** The first is required; the others are optional. */
  commands(max: number): readonly [Command, ...Command[]];
  read(replies: readonly (Reply | undefined)[], max: number): { readonly content: Decoded; readonly notice?: Text };
  /** The line above the document, from the first reply of each node that responded. */
  summarize?(replies: readonly Reply[], nodes: number): readonly Text[];
}

const REPORTS: Readonly<Record<ReportId, Report>> = {
  info: {
    commands: () => [["INFO", "all"]],
    read: ([info = null]) => ({ content: infoContent(info) }),
    summarize: (replies, nodes) => summarizeInfo(replies.map(infoIn), nodes),
  },
  clients: {
    commands: () => [["CLIENT", "LIST"]],
    read([list = null], max) {
      const { items, total } = clientsContent(list, max);
      if (total <= max) return { content: items };
      return { content: items, notice: text("The first {0} of {1} clients.", count(max), count(total)) };
    },
  },
  slowlog: {
    commands: (max) => [
      ["SLOWLOG", "GET", `${max}`],
      ["SLOWLOG", "LEN"],
    ],
    read([entries = null, length], max) {
      const content = slowLogContent(entries);
      const total = length === undefined ? undefined : numberIn(length);
      if (content.length < max || total === max) return { content };
      const all = total === undefined ? "?" : count(total);
      return { content, notice: text("The newest {0} of {1} slow commands.", count(max), all) };
    },
  },
};

export const describeReport = (id: ReportId): readonly Fact[] => [
  { label: text("Command"), value: verbatim(fullName(REPORTS[id].commands(0)[0])) },
];

/** What one node has responded. */
export interface NodeReport {
  readonly node: string;
  readonly result: Failure | (ReturnType<Report["read"]> & { readonly reply: Reply });
}

/** Asks all nodes, and rejects only if none has a result. */
export async function askNodes({ deployment, home }: Opened, id: ReportId, signal: AbortSignal): Promise<NodeReport[]> {
  const nodes = [...(await deployment.nodes(signal)), ...((await deployment.replicas?.(signal)) ?? [])];
  const max = Math.max(MIN_ITEMS_PER_NODE, Math.floor(MAX_ITEMS / nodes.length));
  const commands = REPORTS[id].commands(max);
  const readNode = async (node: ServerNode) => {
    const outcomes = await (nodes.length > 1
      ? node.batchBriefly(home, commands, signal)
      : node.batch(home, commands, signal));
    const [first, ...others] = outcomes;
    if (isFailure(first) && isRefusal(first)) throw refused(fullName(commands[0]), first);
    const reply = requireReply(first);
    return {
      reply,
      ...REPORTS[id].read([reply, ...others.map((other) => (isFailure(other) ? undefined : other))], max),
    };
  };
  const results = await Promise.all(nodes.map((node) => readNode(node).catch(orFailure(signal))));
  if (results.every(isFailure)) throw results[0];
  return results.map((result, at) => ({ node: nodes[at]?.hostPort ?? "", result }));
}

/** A JSON object with a property for each node. A node that fails is null, and the notice says why. */
export async function readReport(opened: Opened, id: ReportId, signal: AbortSignal): Promise<Piece> {
  const nodes = await askNodes(opened, id, signal);
  const contents = new Map<string, Decoded>();
  const notices: Text[] = [];
  for (const { node: name, result } of nodes) {
    contents.set(name, isFailure(result) ? null : result.content);
    const notice = isFailure(result) ? result.what : result.notice;
    if (notice) notices.push(text("{0}: {1}", name, notice));
  }
  const replies = nodes.flatMap(({ result }) => (isFailure(result) ? [] : [result.reply]));
  const facts = REPORTS[id].summarize?.(replies, nodes.length);
  return {
    json: decodedJson(contents),
    ...(notices.length ? { notice: notices.reduce(joinSentences) } : {}),
    // A summary has rates, which would mislead if they stood still.
    ...(facts ? { facts, rereading: "noTrace" } : {}),
  };
}

const refused = (command: string, failure: Failure): Failure =>
  new Failure({
    code: failure.code,
    what: text("This report cannot be read: {0}.", refusalText(command, failure)),
    why: failure.why,
    fix: failure.fix,
  });

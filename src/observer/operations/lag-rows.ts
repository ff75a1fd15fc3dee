// The options of `lag` that change which rows a result has: `pending` and `limit`.
import type { ApiGroupLag, ApiLag, ApiPendingEntry } from "../../api";
import { shown } from "../../core/bytes";
import { ALL_PENDING, type PendingRow } from "../../core/contract/pending";
import { isFailure, orFailure } from "../../core/failure";
import { text } from "../../core/text";
import { nameOption } from "../../core/wording/advice";
import type { Call } from "./call";
import { addHints } from "./completeness";
import { assertMayRead } from "./decide-trace";

/** The default number of pending entries of each group. */
const PENDING_LIMIT = 20;

/** Keeps the first groups and job queues, which are the worst. */
export function limitLag(result: ApiLag, limit: number | undefined): ApiLag {
  const { groups, jobQueues } = result;
  if (limit === undefined || groups.length + jobQueues.length <= limit) return result;
  const hasTrouble = ({ verdict }: Pick<ApiGroupLag, "verdict">) => Number(verdict.severity !== undefined);
  const kept = new Set([...groups, ...jobQueues].sort((a, b) => hasTrouble(b) - hasTrouble(a)).slice(0, limit));
  return {
    ...result,
    groups: groups.filter((row) => kept.has(row)),
    jobQueues: jobQueues.filter((row) => kept.has(row)),
    omitted: groups.length + jobQueues.length - limit,
    complete: false,
  };
}

/** Adds the oldest pending entries to each group of a stream. */
export async function addPending<Link>(call: Call<Link>, result: ApiLag, limit = PENDING_LIMIT): Promise<ApiLag> {
  const { observer, address, signal, render } = call;
  const { lag } = await observer.monitors();
  const groups: ApiGroupLag[] = [];
  const reasons = new Set(result.why?.split("\n"));
  for (const row of result.groups) {
    const { stream, group } = row;
    if (!stream || stream.pending === "0") {
      groups.push(row);
      continue;
    }
    await assertMayRead({ ...call, address: await lag.groupAddress(address, group, signal) });
    const list = await lag.listPending(address, { id: group, tab: ALL_PENDING, limit }, signal);
    const entries: ApiPendingEntry[] = [];
    for (const entry of list.items.values()) entries.push(await exportEntry(call, entry, reasons));
    if (list.hasMore)
      reasons.add(render(text("More pending entries follow. Raise {0} to list them.", nameOption("limit"))));
    groups.push({ ...row, stream: { ...stream, entries } });
  }
  return addHints(
    render,
    { ...result, groups, ...(reasons.size > 0 && { complete: false, why: [...reasons].join("\n") }) },
    !groups.some(({ stream }) => stream) && text("Only the groups of Redis streams have pending entries."),
  );
}

/** The value comes from `decode`, so that an agent gets it masked. */
async function exportEntry<Link>(call: Call<Link>, entry: PendingRow, reasons: Set<string>): Promise<ApiPendingEntry> {
  const { id, address, consumer, idle, deliveries, isDeleted } = entry;
  const facts = { id, consumer: shown(consumer), ...(idle >= 0 && { idleMs: idle }), deliveries };
  if (isDeleted) return { ...facts, deleted: true };
  const { decode } = await import("./decode");
  const decoded = await decode({ ...call, address, paths: undefined }, {}).catch(orFailure(call.signal));
  if (isFailure(decoded)) {
    if (decoded.code === "notFound") return { ...facts, deleted: true };
    throw decoded;
  }
  if (decoded.why) reasons.add(decoded.why);
  return { ...facts, value: decoded.value };
}

import { combineSignals } from "../../../../core/activity";
import type { SchemaRegistry } from "../../../../core/contract/decoding";
import type { ExportPage, ExportRequest } from "../../../../core/contract/transfer";
import { JsonWriter } from "../../../../core/json/json-writer";
import type { RunCall } from "../../call-context";
import { ReadAhead } from "../../client/records/read-ahead";
import type { LogRecord } from "../../client/records/record-cursor";
import { resolveTopics } from "../../search/plan";
import { type KafkaTarget, requireTarget } from "../../target";
import { type Note, writeRecordLine } from "../lines";
import { CommittedLog, type ExportContext, type Omissions, planFirstRead } from "./committed-log";
import { findLogs, LogSelection, type SelectedLog } from "./select-logs";
import { TopicNotes } from "./topic-notes";

const PAGE_BYTES = 256 * 1024;
/** So many partitions are interleaved by time. Each holds its batches in memory, so further ones come afterwards. */
const MAX_MERGED_LOGS = 32;
const MAX_FETCH_BYTES = 1024 * 1024;
/** for one response of each merged partition */
const MERGE_BYTES = 8 * 1024 * 1024;

/** Reads committed records, up to the ends that their logs had at the start. */
export async function* exportRecords(
  run: RunCall,
  registry: SchemaRegistry | undefined,
  request: ExportRequest,
  signal: AbortSignal,
): AsyncGenerator<ExportPage> {
  const ended = new AbortController();
  try {
    const pages = readRecords(run, registry, request, combineSignals(signal, ended.signal));
    yield* request.asDrafts ? (await import("./export-drafts")).convertToDrafts(pages, run, registry, signal) : pages;
  } finally {
    // Requests that read ahead may still be waiting for a leader.
    ended.abort();
  }
}

async function* readRecords(
  run: RunCall,
  registry: SchemaRegistry | undefined,
  { places, hits }: ExportRequest,
  signal: AbortSignal,
): AsyncGenerator<ExportPage> {
  const selection = new LogSelection();
  if (hits) for await (const page of hits) for (const { address } of page) selection.add(requireTarget(address));
  else
    for (const place of places)
      for (const target of await expandPlace(run, requireTarget(place), signal)) selection.add(target);
  const topics = await run(signal, ({ cluster }) => findLogs(cluster, selection));
  selection.topics.clear();
  const filled = [...topics.values()].flat().filter(countOffsets);
  const of = filled.reduce((sum, log) => sum + countOffsets(log), 0);
  const omissions: Omissions = { gaps: [], aborted: 0 };
  const context: ExportContext = { run, readAhead: new ReadAhead(filled.map(planFirstRead)), omissions, signal };
  const writer = new JsonWriter();
  const writeNote = (note: Note) => writer.writeLine(note);
  let items = 0;
  const takePage = (): ExportPage => {
    const lines = writer.size ? [writer.take().subarray(0, -1).toString()] : [];
    const page = { lines, items, of, gaps: omissions.gaps.splice(0) };
    items = 0;
    return page;
  };
  for (const [topic, logs] of topics) {
    const notes = new TopicNotes(topic, run, registry, omissions.gaps);
    if (logs[0]) writeNote({ topic, partitionCount: logs[0].topic.partitions.length });
    for (const waiting = logs.filter(countOffsets); waiting.length;) {
      const merged = await openLogs(context, waiting.splice(0, MAX_MERGED_LOGS));
      while (merged.length) {
        const log = merged.reduce(chooseEarlier);
        const record = log.head as LogRecord;
        if (notes.areNeeded(record)) for await (const note of notes.read(record, signal)) writeNote(note);
        writeRecordLine(writer, log.lineStart, record);
        items++;
        if (writer.size >= PAGE_BYTES) yield takePage();
        if (!log.advance() && !(await log.load())) merged.splice(merged.indexOf(log), 1);
      }
    }
  }
  if (omissions.aborted) writeNote({ abortedRecords: omissions.aborted });
  yield takePage();
}

/** As in a search, a connection or a group stands for its topics. */
async function expandPlace(run: RunCall, target: KafkaTarget, signal: AbortSignal): Promise<readonly KafkaTarget[]> {
  if (target.is !== "root" && target.is !== "topics" && target.is !== "group") return [target];
  const topics = await run(signal, ({ cluster }) => resolveTopics(cluster, target, undefined));
  return topics.map(({ name }) => ({ is: "topic", topic: name }));
}

const countOffsets = ({ offsets, start, end }: SelectedLog): number => offsets?.length ?? Number(end - start);

/** The logs that have a record. */
async function openLogs(context: ExportContext, logs: readonly SelectedLog[]) {
  const fetchBytes = Math.min(MAX_FETCH_BYTES, Math.floor(MERGE_BYTES / logs.length));
  const opened = logs.map((log) => new CommittedLog(context, log, fetchBytes));
  await Promise.all(opened.map((log) => log.load()));
  return opened.filter(({ head }) => head);
}

const chooseEarlier = (one: CommittedLog, other: CommittedLog): CommittedLog =>
  (other.head as LogRecord).timestamp < (one.head as LogRecord).timestamp ? other : one;

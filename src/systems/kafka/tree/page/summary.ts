import type { PageFact, PageProblem, PageSummary } from "../../../../core/contract/place-page";
import { duration, joinWithComma, size, text } from "../../../../core/text";
import type { ConfigEntry } from "../../client/configs";
import { isLed } from "../../client/metadata";
import { maxRecordCount } from "../../client/offsets";
import { parseRetention, recordsFigure, retentionFigure, SIZE_HELP, sizeFigure } from "../table/figures";
import { topicTrouble } from "../topic-nodes";
import type { TopicLogs } from "./logs";

export function buildSummary({ topic, extent, failures, sizes, retention }: TopicLogs): PageSummary {
  const { name, partitions } = topic;
  const extents = partitions.map(({ index }) => extent(name, index));
  const records = extents.length ? maxRecordCount(extents) : undefined;
  const bytes = sizeFigure(partitions.map(({ index }) => sizes?.bytes.get(name)?.get(index)));
  const trouble = topicTrouble(topic);
  const problem: PageProblem | undefined = trouble.length
    ? { text: trouble.reduce(joinWithComma), severity: partitions.every(isLed) ? "warning" : "error" }
    : undefined;
  const [failure] = failures.values();
  return {
    facts: [
      records === undefined
        ? { text: text("Number of records unknown"), note: failure?.what ?? problem?.text, isTrouble: true }
        : describeRecords(records),
      ...(bytes.value === undefined ? [] : [{ text: text("{0}", bytes.text), note: SIZE_HELP }]),
      ...describeRetention(retention),
    ],
    ...(records !== undefined && {
      offsets: records,
      written: extents.reduce((sum, { end = 0n }) => sum + end, 0n),
    }),
    tabs: { partitions: { count: partitions.length, problem } },
  };
}

function describeRecords(records: bigint): PageFact {
  const { text: figure, note } = recordsFigure(records);
  return { text: records === 1n ? text("{0} record", figure) : text("{0} records", figure), note };
}

function describeRetention(config: readonly ConfigEntry[]): readonly PageFact[] {
  const retention = parseRetention(config);
  if (!retention) return [];
  const { ms, bytes, compacts } = retention;
  const { note } = retentionFigure(config);
  const time = ms === undefined ? undefined : duration(Number(ms));
  const limit =
    bytes === undefined
      ? time && text("Kept for {0}", time)
      : time
        ? text("Kept for {0}, up to {1} a partition", time, size(bytes))
        : text("Kept up to {0} a partition", size(bytes));
  if (!limit) return [{ text: compacts ? text("Compacted") : text("Kept forever"), note }];
  return [{ text: compacts ? joinWithComma(limit, text("compacted")) : limit, note }];
}

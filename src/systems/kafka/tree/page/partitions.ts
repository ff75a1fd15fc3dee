import { type Address, child } from "../../../../core/address";
import type { TabCell, TabColumn, TabRow, TabTable } from "../../../../core/contract/place-page";
import { text, verbatim } from "../../../../core/text";
import { hidesReplicas, isLed, type Partition } from "../../client/metadata";
import { maxRecordCount, partitionText } from "../../client/offsets";
import { responseFailure } from "../../client/protocol/errors";
import { recordsFigure, SIZE_HELP, sizeFigure, UNKNOWN } from "../table/figures";
import { describeTrouble } from "../topic-nodes";
import type { TopicLogs } from "./logs";

const COLUMNS: readonly TabColumn[] = [
  { id: "partition", label: text("Partition") },
  { id: "records", label: text("Records"), minWidth: 110 },
  { id: "size", label: text("Size"), help: SIZE_HELP },
  { id: "start", label: text("First Offset"), minWidth: 115 },
  { id: "end", label: text("End Offset"), help: text("End (high watermark)"), minWidth: 115 },
  { id: "leader", label: text("Leader") },
  { id: "replicas", label: text("Replicas"), content: "text" },
  { id: "inSync", label: text("In Sync"), content: "text" },
];

export function buildPartitionTable(address: Address, logs: TopicLogs): TabTable {
  const { topic, failures, sizes } = logs;
  return {
    columns: COLUMNS.filter(({ id }) => sizes || id !== "size"),
    rows: topic.partitions.map((partition) => buildRow(address, logs, partition)),
    missing: [
      ...[...failures.values()].map(({ what }) => ({ what: text("Records"), why: what })),
      ...(sizes?.missing ?? []),
    ],
  };
}

/** Offsets and brokers are identifiers, so they have no thousands separators. */
const buildIdFigure = (id: bigint | number | undefined): TabCell =>
  id === undefined ? UNKNOWN : { text: verbatim(String(id)), value: BigInt(id) };

function buildRow(address: Address, { topic, extent, sizes }: TopicLogs, partition: Partition): TabRow {
  const { index, leader, replicas, inSync } = partition;
  const { start, end, error } = extent(topic.name, index);
  const refusal = error ? responseFailure(error, partitionText({ topic: topic.name, partition: index })) : undefined;
  const trouble = describeTrouble(partition) ?? refusal?.what;
  const listBrokers = (ids: readonly number[]) =>
    hidesReplicas(partition) ? UNKNOWN : { text: verbatim(ids.join(", ") || "–") };
  return {
    id: String(index),
    title: text("Partition {0}", index),
    address: child(address, String(index)),
    partition: index,
    cells: {
      partition: buildIdFigure(index),
      records: recordsFigure(maxRecordCount([{ start, end }])),
      size: sizeFigure([sizes?.bytes.get(topic.name)?.get(index)]),
      start: buildIdFigure(start),
      end: buildIdFigure(end),
      leader: isLed(partition) ? buildIdFigure(leader) : { text: text("none") },
      replicas: listBrokers(replicas),
      inSync: listBrokers(inSync),
    },
    problem: trouble && { text: trouble, severity: isLed(partition) ? "warning" : "error" },
  };
}

// The columns of the table of topics, and how each of their figures is written.

import type { TabCell, TabColumn } from "../../../../core/contract/place-page";
import { count, duration, size, type Text, text, verbatim } from "../../../../core/text";
import { abbreviateNames } from "../../../../core/wording/abbreviate-names";
import { inSense } from "../../../../core/wording/in-sense";
import { type ConfigEntry, POLICY } from "../../client/configs";
import { parsePolicy } from "../../setting-values";
import { WHY_BOUND } from "../topic-nodes";

export const SIZE_HELP = text("On the leaders' disks, without other replicas and tiered storage.");

export const COLUMNS: readonly TabColumn[] = [
  { id: "name", label: text("Topic"), content: "text", minWidth: 150 },
  { id: "records", label: text("Records"), minWidth: 110 },
  { id: "size", label: text("Size"), help: SIZE_HELP, minWidth: 85 },
  { id: "partitions", label: inSense("count", text("Partitions")), minWidth: 85 },
  {
    id: "retention",
    label: text("Retention"),
    help: text("Sorted by time. A size is the limit of each partition."),
    minWidth: 140,
  },
  {
    id: "groups",
    label: text("Consumer Groups"),
    help: text("Groups with committed offsets or assigned partitions."),
    minWidth: 135,
  },
];

export const UNKNOWN: TabCell = { text: text("unknown") };

export const countFigure = (value: number | bigint): TabCell => ({ text: count(value), value: BigInt(value) });

export function recordsFigure(maxRecords: bigint | undefined): TabCell {
  if (maxRecords === undefined) return UNKNOWN;
  if (maxRecords === 0n) return countFigure(maxRecords);
  return { text: text("≤ {0}", count(maxRecords)), value: maxRecords, note: WHY_BOUND };
}

/** A sum that may lack parts. "≥ 0" would only look like a figure. */
function sumFigure(value: bigint, isWhole: boolean, format: (value: bigint) => Text): TabCell {
  if (isWhole) return { text: format(value), value };
  return value ? { text: text("≥ {0}", format(value)), value } : UNKNOWN;
}

/** @param parts bytes of partitions or topics; undefined if unknown */
export function sizeFigure(parts: readonly (bigint | undefined)[]): TabCell {
  const sum = parts.reduce<bigint>((all, part) => all + (part ?? 0n), 0n);
  return sumFigure(sum, parts.length > 0 && !parts.includes(undefined), size);
}

export const groupsFigure = (names: readonly string[], areAll: boolean): TabCell => ({
  ...sumFigure(BigInt(names.length), areAll, count),
  ...(names.length ? { note: verbatim(abbreviateNames(names)) } : {}),
});

export const RETENTION_KEYS: readonly string[] = [POLICY, "retention.ms", "retention.bytes"];

/** Kafka's "no limit" is -1, but the largest long is also common. */
const isLimit = (value: bigint): boolean => value >= 0n && value < 2n ** 63n - 1n;

/** The limits that are in effect; undefined if a setting is missing. */
export function parseRetention(config: readonly ConfigEntry[]) {
  const [policy, ...limits] = RETENTION_KEYS.map((key) => config.find(({ name }) => name === key)?.value);
  const [ms, bytes] = limits.map((limit) => (limit && /^-?\d+$/.test(limit) ? BigInt(limit) : undefined));
  if (policy === undefined || ms === undefined || bytes === undefined) return undefined;
  const { deletes, compacts } = parsePolicy(policy);
  const inEffect = (limit: bigint) => (deletes && isLimit(limit) ? limit : undefined);
  return { ms: inEffect(ms), bytes: inEffect(bytes), compacts };
}

export function retentionFigure(config: readonly ConfigEntry[]): TabCell {
  const retention = parseRetention(config);
  if (!retention) return UNKNOWN;
  const { ms, bytes, compacts } = retention;
  const [first = text("unlimited"), ...more] = [
    ...(ms === undefined ? [] : [duration(Number(ms))]),
    ...(bytes === undefined ? [] : [size(bytes)]),
    ...(compacts ? [text("compacted")] : []),
  ];
  return {
    text: more.reduce<Text>((all, part) => text("{0} · {1}", all, part), first),
    value: ms ?? "unlimited",
    note: verbatim(config.map(({ name, value }) => `${name}=${value}`).join(", ")),
  };
}

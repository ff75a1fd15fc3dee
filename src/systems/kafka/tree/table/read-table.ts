import type { Missing } from "../../../../core/contract/lag";
import type { TabRow, TabTable } from "../../../../core/contract/place-page";
import { TimeSlice, withDeadline } from "../../../../core/deadline";
import { isFailure, orFailure } from "../../../../core/failure";
import { plural, type Text, text, verbatim } from "../../../../core/text";
import { addressIn, type CallContext } from "../../call-context";
import { describePermittedConfigs, type TopicConfigResult } from "../../client/configs";
import { fetchMetadata, isRestricted, type Topic } from "../../client/metadata";
import { fetchExtents, maxRecordCount } from "../../client/offsets";
import { withObservers } from "../../client/placement";
import { ErrorCode, responseFailure } from "../../client/protocol/errors";
import { partitionsText, sliceTopics, topicTrouble } from "../topic-nodes";
import {
  COLUMNS,
  countFigure,
  groupsFigure,
  RETENTION_KEYS,
  recordsFigure,
  retentionFigure,
  sizeFigure,
} from "./figures";
import { readReaders } from "./readers";
import { DENIED_SIZES, readSizes } from "./sizes";

const HIDDEN: Missing = {
  what: text("Topics and groups"),
  why: text("Kafka does not list those that your user may not describe."),
};

/**
 * All topics with their figures. The number of requests depends only on the brokers. Permissions are asked for first,
 * because a broker logs each denied request.
 */
export async function readTopicTable(call: CallContext): Promise<TabTable> {
  const { cluster } = call;
  const [metadata, isLimited] = await Promise.all([fetchMetadata(cluster, "all"), isRestricted(cluster)]);
  const listed = sliceTopics(call, metadata.topics, { limit: metadata.topics.length }).items;
  const [topics, { extent, failures }, sizes, retention, readers] = await Promise.all([
    withObservers(cluster, listed),
    fetchExtents(cluster, listed),
    isLimited ? DENIED_SIZES : readSizes(cluster, listed),
    readRetention(call, listed),
    readReaders(cluster, metadata),
  ]);
  const hasAllGroups = !isLimited && !readers.reasons.length;
  const listSizes = ({ name, partitions }: Topic) => partitions.map(({ index }) => sizes.bytes.get(name)?.get(index));
  const rows: TabRow[] = [];
  const slice = new TimeSlice();
  for (const topic of topics) {
    const { name, partitions } = topic;
    const extents = partitions.map(({ index }) => extent(name, index));
    const [trouble, ...more] = topicTrouble(topic);
    const cells = {
      name: { text: verbatim(name) },
      records: recordsFigure(extents.length ? maxRecordCount(extents) : undefined),
      size: sizeFigure(listSizes(topic)),
      partitions: countFigure(partitions.length),
      retention: retentionFigure(retention.configs.get(name)?.entries ?? []),
      groups: groupsFigure(readers.groups.get(name) ?? [], hasAllGroups),
    };
    rows.push({
      address: addressIn(call, "topics", name),
      id: name,
      title: cells.name.text,
      hasNoPage: partitions.length === 0,
      cells,
      problem: trouble && {
        text: more.reduce((all, one) => text("{0} · {1}", all, one), trouble),
        severity: "warning",
      },
    });
    if (slice.isOver) await slice.next(cluster.signal);
  }
  return {
    empty: text("The list is empty."),
    columns: COLUMNS,
    rows,
    facts: summarize(topics.length, topics.flatMap(listSizes)).map((fact) => ({ text: fact })),
    missing: [
      ...(isLimited ? [HIDDEN] : []),
      ...[...failures.values()].map(({ what }) => ({ what: text("Records"), why: what })),
      ...sizes.missing,
      ...retention.reasons.map((why) => ({ what: text("Retention"), why })),
      ...readers.reasons.map((why) => ({ what: text("Consumer Groups"), why })),
    ],
  };
}

/** @param sizes of all partitions */
function summarize(topics: number, sizes: readonly (bigint | undefined)[]): readonly Text[] {
  const counts = [plural(topics, "1 topic", "{0} topics"), partitionsText(sizes.length)];
  const total = sizeFigure(sizes);
  return total.value === undefined ? counts : [...counts, total.text];
}

interface Retention {
  readonly configs: ReadonlyMap<string, TopicConfigResult>;
  /** why some are unknown */
  readonly reasons: readonly Text[];
}

export async function readRetention({ cluster }: CallContext, topics: readonly Topic[]): Promise<Retention> {
  const names = topics.map(({ name }) => name);
  const configs = await withDeadline(
    text("The configuration of the topics"),
    cluster.nodeTimeout,
    cluster.signal,
    (signal) => describePermittedConfigs(cluster.with(signal), names, RETENTION_KEYS),
  ).catch(orFailure(cluster.signal));
  if (isFailure(configs)) return { configs: new Map(), reasons: [configs.what] };
  const failed = [...configs.values()].filter(({ error }) => error);
  const denied = failed.filter(({ error }) => error === ErrorCode.TOPIC_AUTHORIZATION_FAILED).length;
  const other = failed.find(({ error }) => error !== ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  const lacks = plural(
    denied,
    "Your user lacks the DescribeConfigs permission on 1 topic.",
    "Your user lacks the DescribeConfigs permission on {0} topics.",
  );
  return {
    configs,
    reasons: [
      ...(denied ? [lacks] : []),
      ...(other ? [responseFailure(other.error, text("The configuration of the topic {0}", other.topic)).what] : []),
    ],
  };
}

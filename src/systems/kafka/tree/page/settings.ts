import type { TabColumn, TabTable } from "../../../../core/contract/place-page";
import { type Text, text, verbatim } from "../../../../core/text";
import { addressIn, type CallContext } from "../../call-context";
import { type ConfigSource, fetchDocumentedConfig } from "../../client/configs";
import { findDeniedConfigs, needTopic } from "../../client/metadata";
import { describeSetting, settingRank } from "../../setting-values";

const COLUMNS: readonly TabColumn[] = [
  { id: "setting", label: text("Setting"), content: "text", minWidth: 200 },
  { id: "value", label: text("Value"), content: "text", minWidth: 180 },
  { id: "source", label: text("Set By"), content: "text" },
  { id: "description", label: text("Description"), content: "prose", minWidth: 200 },
];

const SOURCES: Readonly<Record<ConfigSource, Text>> = {
  topic: text("This topic"),
  broker: text("Broker"),
  file: text("Broker"),
  cluster: text("Cluster"),
  default: text("Default"),
  other: text("unknown"),
};

/** The settings of a topic: its own first, then the common ones. */
export async function readSettings(call: CallContext, topic: string): Promise<TabTable> {
  const [denied] = await Promise.all([findDeniedConfigs(call.cluster, [topic]), needTopic(call.cluster, topic)]);
  if (denied.has(topic)) {
    const empty = text("Your user lacks the DescribeConfigs permission on the topic {0}.", topic);
    return { columns: COLUMNS, rows: [], empty, missing: [] };
  }
  const settings = (await fetchDocumentedConfig(call.cluster, topic)).toSorted(
    (one, other) =>
      Number(other.source === "topic") - Number(one.source === "topic") || settingRank(one) - settingRank(other),
  );
  const rows = settings.map(({ name, value, source, documentation = "" }) => ({
    id: name,
    title: verbatim(name),
    address: addressIn(call, "topics", topic),
    answers: { setting: name },
    cells: {
      setting: { text: verbatim(name) },
      value: { text: describeSetting(name, value) },
      source: { text: SOURCES[source], isMuted: source !== "topic" },
      description: { text: verbatim(removeTags(documentation)), isMuted: true },
    },
  }));
  return { columns: COLUMNS, rows, missing: [] };
}

/** Kafka documents its settings in HTML. The result is shown as text, so a tag that stays does no harm. */
const removeTags = (html: string): string =>
  html
    .replace(/<\/?(?:a|b|i|code)\b[^<>]{0,300}>/g, "")
    .replace(/<\/?(?:p|br|ul|li) ?\/?>/g, " ")
    .replace(/\s+/g, " ")
    .trim();

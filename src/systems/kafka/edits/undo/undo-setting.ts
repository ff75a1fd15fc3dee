import { notUndone } from "../../../../core/edits/undo";
import { joinSentences, text } from "../../../../core/text";
import type { EditDraft } from "../../../kit/edits";
import { findTopic } from "../../client/metadata";
import { describeSetting } from "../../setting-values";
import { currentText, draftSetting, ownValue, readSettings, toConfig } from "../config/change-config";
import { configLoss } from "../config/config-loss";
import type { KafkaEditContext } from "../context";
import { describeReplacedTopics } from "../planned-topic";
import { noteSettled, type SettingChange } from "./notes";

/** Going back is an ordinary change of the setting, with its loss and its comparison at the write. */
export async function draftSettingUndo(
  context: KafkaEditContext,
  change: SettingChange,
): Promise<EditDraft<KafkaEditContext>> {
  const { name, before, after } = change;
  const topic = await context.look((cluster) => findTopic(cluster, change.topic));
  if (!topic || (change.topicId !== undefined && topic.id !== change.topicId))
    throw notUndone(describeReplacedTopics(change.topic));
  const settings = await readSettings(context, topic.name);
  const setting = settings.find((candidate) => candidate.name === name);
  if (!setting) throw notUndone(text("The topic {0} has no setting {1}.", topic.name, name));
  if (ownValue(setting) === before) throw notUndone(text("{0} is already {1}.", name, currentText(setting)));
  if (!isSameValue(ownValue(setting), after))
    throw notUndone(
      joinSentences(
        text("{0} of {1} has been changed since, and is now {2}.", name, topic.name, currentText(setting)),
        before === null
          ? text("To go back anyway, reset it to the default with “Change Configuration…”.")
          : text("To go back anyway, set it to {0} with “Change Configuration…”.", describeSetting(name, before)),
      ),
    );
  const { run, ...draft } = await draftSetting(context, { topic, settings, setting, value: before });
  const current = toConfig(settings);
  const earlier = new Map(current).set(name, before ?? setting.inherited);
  const { destroys: lossOfEdit } = await configLoss(context, topic, name, earlier, current);
  const warnings =
    lossOfEdit.kind === "nothing" ? [] : [text("Any records that Kafka has deleted since the edit do not come back.")];
  return {
    ...draft,
    warnings,
    button: text("Undo"),
    async run(now, progress, copy) {
      const outcome = await run(now, progress);
      if (!outcome.done.length) return outcome;
      await noteSettled(copy, [change]);
      return { ...outcome, warnings };
    },
  };
}

/** A broker reports a value as it has parsed it: “0.50” as “0.5”, “TRUE” as “true”, and “a, b” as “a,b”. */
function isSameValue(reported: string | null | undefined, sent: string | null): boolean {
  if (typeof reported !== "string" || sent === null) return reported === sent;
  const normalize = (value: string) => [...new Set(value.split(",").map((item) => normalizeItem(item.trim())))].join();
  return normalize(reported) === normalize(sent);
}

function normalizeItem(item: string): string {
  if (/^[+-]?\d+$/.test(item)) return `${BigInt(item)}`;
  if (item !== "" && Number.isFinite(Number(item))) return `${Number(item)}`;
  return /^(true|false)$/i.test(item) ? item.toLowerCase() : item;
}

import { TimeSlice } from "../../../../core/deadline";
import { copyChange } from "../../file-change";
import { LogMark } from "../../marks/log-mark";
import type { Symptom } from "../../rules/wrong-values/siblings";
import { needsValues, showsInItem, showsInValue } from "../../rules/wrong-values/symptoms";
import type { Recheck } from "../check";
import { createValueReader } from "./value-reader";

/** Searches the items for the finding's symptom, whatever is usual among them by now. */
export const stillHasSymptom: Recheck = async (finding, { host, mark, items, signal }) => {
  if (!Array.isArray(finding.symptom?.paths)) return undefined;
  const symptom = finding.symptom as Symptom;
  const now = Date.now();
  // Records say nothing until there are new ones, and a time to live that is too short removes its own evidence.
  if (!items.length) return mark instanceof LogMark || symptom.odd === "short" ? undefined : false;
  const slice = new TimeSlice();
  const ask = async <T>(all: readonly T[], shows: (symptom: Symptom, one: T, now: number) => boolean | undefined) => {
    let answer: boolean | undefined;
    for (const one of all) {
      if (slice.isOver) await slice.next(signal);
      answer = shows(symptom, one, now) ?? answer;
      if (answer) break;
    }
    return answer;
  };
  if (!needsValues(symptom)) return ask(items, showsInItem);
  // As in a topic, only the new entries of a stream count. Other collections are searched in full.
  const whole = items.map((item) =>
    item.before && item.after?.type !== "stream" ? copyChange(item, { before: undefined }) : item,
  );
  let answer: boolean | undefined;
  let isWhole = true;
  for await (const { written, skipped } of (await createValueReader(host, mark, signal)).readBatches(whole)) {
    answer = (await ask(written, showsInValue)) ?? answer;
    if (answer) return true;
    isWhole &&= skipped.size === 0;
  }
  return isWhole ? answer : undefined;
};

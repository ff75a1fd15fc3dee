// The heading, the tabs and the Summary of a restore's plan.
import type { RestoreWarning } from "../../core/contract/restore";
import { sumCounts } from "../../core/edits/restore-groups";
import { count, plural, type Text, text, time, verbatim } from "../../core/text";
import { formatPlaces } from "../../core/wording/place-names";
import type { PlannedRestore } from "../../observer/edits/checkpoints/plan-restore";
import { listDifferences } from "../../observer/edits/checkpoints/plan-restore";
import type { Block, Card, Overview } from "../../webview/panel/protocol/overview";
import type { Sentence } from "../../webview/panel/protocol/sections";
import type { Heading, Tabs } from "../../webview/shared/heading";
import type { TableWriter } from "../panels/frame/table-writer";
import { ROWS_TAB, SUMMARY_TAB } from "../panels/pages/changes/run-context";
import { formatActions, type PlanGroup, toChoice } from "./plan-table";
import { listWarnings, nameGroup } from "./restore-texts";

/** A restore that waits for its confirmation. */
export interface ShownPlan {
  readonly planned: PlannedRestore;
  /** Those of the editor, beside the plan's own. */
  readonly warnings: readonly Text[];
  /** What confirming does, as a button says it. */
  readonly button: Text;
}

export function buildHeading(plan: ShownPlan | undefined, write: TableWriter): Heading {
  const named = { name: write.say(text("Restore Plan")), icon: "history" };
  if (!plan) return { ...named, facts: [] };
  const { checkpoint, parts } = plan.planned;
  const savedAt = time(checkpoint.savedAt);
  const title = verbatim(formatPlaces(parts.flatMap(({ part }) => part.places)));
  const leftOut = sumCounts(listDifferences(plan.planned).filter(({ group }) => group.isLeftOut));
  return {
    ...named,
    facts: [
      write.fact(checkpoint.isUndo ? text("Undo copy of {0}", savedAt) : text("Checkpoint of {0}", savedAt), { title }),
      ...(leftOut ? [write.fact(text("{0} left out", count(leftOut)), { tone: "muted" })] : []),
      write.fact(text("Nothing has been changed yet"), { title }),
    ],
    primary: { id: "confirm", label: write.say(text("{0}…", plan.button)) },
  };
}

const listSerious = ({ planned, warnings }: ShownPlan): readonly RestoreWarning[] =>
  listWarnings(planned, warnings).filter(({ level }) => level !== "note");

const toTone = ({ level }: RestoreWarning) => (level === "loss" ? "error" : "warning");
const countWarnings = (total: number): Text => plural(total, "1 warning", "{0} warnings");

export function buildTabs(plan: ShownPlan, chosen: string | undefined, write: TableWriter): Tabs {
  const { 0: worst, length } = listSerious(plan);
  return {
    selected: chosen === ROWS_TAB ? ROWS_TAB : SUMMARY_TAB,
    all: [
      {
        id: SUMMARY_TAB,
        label: write.say(text("Summary")),
        ...(worst && {
          count: write.say(count(length)),
          trouble: { tone: toTone(worst), label: write.say(countWarnings(length)) },
        }),
      },
      {
        id: ROWS_TAB,
        label: write.say(text("All Differences")),
        count: write.say(count(sumCounts(listDifferences(plan.planned)))),
      },
    ],
  };
}

export function buildOverview(plan: ShownPlan, groups: readonly PlanGroup[], write: TableWriter): Overview {
  const { planned } = plan;
  const cards = listSerious(plan).map(
    (one, at): Card => ({ id: `${at}`, tone: toTone(one), text: write.say(one.text) }),
  );
  const choice = planned.parts.some(({ hasNewRecords }) => hasNewRecords) ? [offerNewRecords(planned, write)] : [];
  const notes = listWarnings(planned, [])
    .filter(({ level }) => level === "note")
    .map((one): Sentence => ({ text: write.say(one.text), tone: "info" }));
  const title = cards.length ? write.say(countWarnings(cards.length)) : undefined;
  return {
    blocks: [
      ...(cards.length || choice.length ? [{ id: "warnings", title, cards, remarks: choice }] : []),
      { ...buildGroups(groups, write), remarks: notes },
    ],
  };
}

function offerNewRecords({ skipsNewRecords }: PlannedRestore, write: TableWriter): Sentence {
  const [question, label, action] = skipsNewRecords
    ? [text("Are the new records the input of the next run?"), text("Read New Records"), "readRecords"]
    : [text("Will the next run send the new records again?"), text("Skip New Records"), "skipRecords"];
  return { text: write.say(question), tone: "info", link: { label: write.say(label), action, row: "" } };
}

const buildGroups = (groups: readonly PlanGroup[], write: TableWriter): Block => ({
  id: "groups",
  title: write.say(groups.length ? text("What the restore does") : text("Nothing differs from the checkpoint.")),
  table: {
    columns: [text("Name"), text("Action"), text("Choice")].map((label) => write.say(label)),
    lines: groups.map((one) => ({
      id: one.id,
      name: write.say(nameGroup(one.group)),
      place: one.place,
      values: [one.group.isLeftOut ? write.say(text("left out")) : formatActions(one, write).join("\n")],
      isMuted: one.group.isLeftOut,
      show: { tab: ROWS_TAB, facet: "group", value: one.id },
      link: toChoice(one.group, write),
    })),
  },
});

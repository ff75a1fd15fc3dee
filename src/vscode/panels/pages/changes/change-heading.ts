// The top of the Changes panel: the run's name, its facts, the next step, and the tabs.
import { count, plural, type Text, text, time, verbatim } from "../../../../core/text";
import { formatPlaces } from "../../../../core/wording/place-names";
import { countEarlier, listOpenFindings } from "../../../../features/changes/earlier-findings";
import { sumExcluded } from "../../../../features/changes/exclusion";
import { listShownGaps } from "../../../../features/changes/runs/current-mark";
import type { LastResult } from "../../../../features/changes/runs/last-result";
import { countKinds } from "../../../../features/changes/runs/mark-summary";
import type { Action, Fact, Heading, Tabs } from "../../../../webview/shared/heading";
import { isTrouble, type TableWriter } from "../../frame/table-writer";
import { ROWS_TAB, type RunContext, type ShownState, SUMMARY_TAB } from "./run-context";

type Totals = Pick<LastResult, "changes" | "excluded" | "ignored" | "isPartial" | "comparedAt">;

function sumUp(state: ShownState): Totals | undefined {
  const { report, excluded } = state;
  if (!report) return undefined;
  const { added, changed, deleted } = countKinds(report.changes);
  const { ignored, comparedAt } = report;
  const isPartial = listShownGaps(state).length > 0;
  return { changes: added + changed + deleted, excluded: sumExcluded(excluded), ignored, comparedAt, isPartial };
}

const countChanges = (changes: number): Text =>
  changes ? plural(changes, "1 change", "{0} changes") : text("No changes");

function describeProgress({ phase, progress }: ShownState): Text | undefined {
  if (phase === "marking")
    return progress ? plural(progress, "Marking… 1 item read", "Marking… {0} items read") : text("Marking…");
  if (phase !== "comparing") return undefined;
  return progress ? plural(progress, "Comparing… 1 item read", "Comparing… {0} items read") : text("Comparing…");
}

/** The whole page in one line, which screen readers announce. */
export function formatAnnouncement(state: ShownState, { kept }: RunContext): Text {
  const { mark, report } = state;
  const [progress, totals] = [describeProgress(state), kept ?? sumUp(state)];
  if (progress) return progress;
  if (!totals && !mark) return text("There is no mark");
  if (!totals) return listShownGaps(state).length === 0 ? text("Marked") : text("Partly marked");
  const findings = report ? listOpenFindings(report).length : kept?.findings.total;
  return [
    countChanges(totals.changes),
    ...(findings ? [plural(findings, "1 finding", "{0} findings")] : []),
    ...(report ? countEarlier(report) : []),
    ...(totals.ignored ? [text("{0} ignored", count(totals.ignored))] : []),
    ...(totals.isPartial ? [text("partial result")] : []),
  ].reduce((first, second) => text("{0} · {1}", first, second));
}

/** @param differences their number, which stays in sight when many findings push their table down */
export function buildHeading(state: ShownState, context: RunContext, differences: number, write: TableWriter): Heading {
  const { run, kept, canRestore } = context;
  const badge = kept ? text("Saved result") : state.isPaused ? text("Paused") : run?.isTask ? text("Task") : undefined;
  const [primary, ...menu] = listSteps(state, context, write);
  // After a run, the primary button restores.
  const offersRestore = canRestore && !run && (kept || (state.phase === "marked" && state.report));
  const restore = { id: "restoreCheckpoint", label: write.say(text("Restore Checkpoint…")), hasLabel: true };
  return {
    name: run?.name || write.say(text("Changes")),
    icon: "diff",
    badge: badge && write.say(badge),
    facts: listFacts(state, context, differences, write),
    primary,
    buttons: offersRestore ? [restore] : [],
    menu,
  };
}

function listFacts(state: ShownState, { kept, systems }: RunContext, differences: number, write: TableWriter): Fact[] {
  const { mark } = state;
  const [progress, totals] = [describeProgress(state), kept ?? sumUp(state)];
  const title =
    mark &&
    text(
      "Changes in {0} by anyone since {1}. What was undone in between is not seen.",
      formatPlaces(mark.places),
      time(mark.takenAt),
    );
  const moment = totals
    ? text("Compared {0}", formatMoment(totals.comparedAt, write))
    : mark && text("Marked {0}", formatMoment(mark.takenAt, write));
  const step = progress ?? moment;
  const isPartial = totals?.isPartial ?? listShownGaps(state).length > 0;
  const edit = mark && { id: "places", icon: "edit", label: write.say(text("Change Marked Places…")) };
  return [
    totals && write.fact(countChanges(totals.changes), { title }),
    differences && write.fact(plural(differences, "1 difference", "{0} differences")),
    isPartial && write.fact(totals ? text("Partial result") : text("Partly marked"), { tone: "warning" }),
    totals?.excluded && write.fact(text("{0} excluded", count(totals.excluded)), { tone: "muted" }),
    // Without it, an old result could pass for that of the last run.
    step && { ...write.fact(step), isEssential: true },
    systems.length && write.fact(verbatim(systems.join(", ")), { title, action: edit }),
  ].flatMap((fact) => fact || []);
}

/** The time of day, with its date only if that is not today. */
function formatMoment(at: number, { reader }: TableWriter): Text {
  const { locale, timeZone, hourCycle, now } = reader;
  const getDay = (moment: number) => new Date(moment).toLocaleDateString(locale, { timeZone });
  return getDay(at) === getDay(now)
    ? verbatim(new Date(at).toLocaleTimeString(locale, { timeZone, hourCycle }))
    : time(at);
}

/** What the user can do next, the most likely step first. */
function listSteps(state: ShownState, { run, kept, canRestore }: RunContext, write: TableWriter): Action[] {
  const { phase, mark, report, isPaused } = state;
  const step = (id: string, label: Text, title?: Text) => ({
    id,
    label: write.say(label),
    title: title && write.say(title),
  });
  if (phase !== "none" && phase !== "marked") return [step("stop", text("Stop"))];
  const restore = canRestore ? [step("restoreAndRunAgain", text("Restore and Run Again"))] : [];
  const marking = step(
    "mark",
    mark ? text("Mark Again") : text("Mark Current State"),
    text("Remembers the data as it is now, so that you can see what changes next."),
  );
  // After a reload, only a launch can be started again.
  if (!mark) return kept?.run && !kept.run.isTask ? [...restore, marking] : [marking];
  const compare = step("compare", text("Show Changes"));
  if (!report) return [compare, marking];
  if (isPaused) return [{ ...compare, label: write.say(text("Compare Again")) }, marking];
  return run ? [...restore, marking] : [marking, ...restore];
}

/** Undefined until there is a result. @param differences their number */
export function buildTabs(
  state: ShownState,
  { kept }: RunContext,
  differences: number,
  chosen: string | undefined,
  write: TableWriter,
): Tabs | undefined {
  const totals = kept ?? sumUp(state);
  if (!totals) return undefined;
  const listed = state.report ? listOpenFindings(state.report) : (kept?.findings.lines ?? []);
  const findings = kept?.findings.total ?? listed.length;
  const tones = listed.map(({ severity }) => severity);
  const label = write.say(
    text(
      "{0}, {1}",
      plural(findings, "1 finding", "{0} findings"),
      plural(differences, "1 difference", "{0} differences"),
    ),
  );
  return {
    selected: chosen === ROWS_TAB ? ROWS_TAB : SUMMARY_TAB,
    all: [
      {
        id: SUMMARY_TAB,
        label: write.say(text("Summary")),
        ...(findings + differences > 0 && { count: write.say(count(findings + differences)) }),
        ...(tones.some(isTrouble) && { trouble: { tone: tones.includes("error") ? "error" : "warning", label } }),
      },
      { id: ROWS_TAB, label: write.say(text("All Changes")), count: write.say(count(totals.changes)) },
    ],
  };
}

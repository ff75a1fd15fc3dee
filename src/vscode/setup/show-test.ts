import { type Disposable, env, l10n, type QuickPickItem, QuickPickItemKind, window } from "vscode";
import { runConnectionTest, type TestedConnection } from "../../connections/connection-test/run-test";
import type { FieldFix, Step } from "../../connections/connection-test/steps";
import type { Connection, System } from "../../core/contract/system";
import { hasCode, paragraph } from "../../core/failure";
import { duration } from "../../core/text";
import { CORRECT_LOGIN } from "../../core/wording/advice";
import type { Interruptions } from "../access/interruptions";
import { localize } from "../localize";
import { copy } from "../notifications";
import type { Services } from "../services";

interface TestSubject {
  readonly system: System;
  readonly connection: Connection;
  /** secrets that were typed and are not stored yet */
  readonly secrets?: (field: string) => string | undefined;
  /** true: the connection is in the settings, so that its health can be shown */
  readonly isSaved?: boolean;
  /** true: a test without a failure or warning ends with "done" by itself */
  readonly closesIfPassed?: boolean;
}

interface TestResult {
  readonly steps: readonly Step[];
  /** what the user chose to do next; "again" and "copy" have been handled */
  readonly next: Next;
}

/** Runs the connection test and shows its steps, and repeats it on request. It opens a session of its own. */
export async function showConnectionTest(services: Services, subject: TestSubject): Promise<TestResult> {
  const { system, connection, secrets } = subject;
  const title = l10n.t("Test Connection: {0}", `${connection.profile.name} › ${connection.name}`);
  const tested = await services.observer.prepareTest(system, connection, secrets);
  const box = new StepsBox(title, services.interruptions);
  let result: TestResult;
  try {
    const next = await box.run(tested, subject);
    if (next.do === "copy") await copy(report(title, box.steps), l10n.t("Test report copied."));
    result = { steps: box.steps, next };
  } finally {
    box.dispose();
    await tested.close();
  }
  return result.next.do === "again" ? showConnectionTest(services, subject) : result;
}

/** Shows the steps of a connection test in a quick pick while they run. Closing it cancels the test. */
class StepsBox implements Disposable {
  readonly steps: Step[] = [];
  private readonly running = new Map<string, Step["title"]>();
  private readonly box = window.createQuickPick<StepItem>();
  private readonly closing = new AbortController();
  private readonly chosen: Promise<Next>;

  constructor(title: string, interruptions: Interruptions) {
    const { box } = this;
    box.title = title;
    box.placeholder = l10n.t("Testing… Press Escape to stop.");
    box.ignoreFocusOut = true;
    box.matchOnDetail = true;
    box.busy = true;
    this.chosen = new Promise((resolve) => {
      box.onDidAccept(() => {
        const next = box.selectedItems[0]?.next;
        if (next) resolve(next);
      });
      interruptions.onDidDismiss(box, () => {
        this.closing.abort();
        resolve({ do: "close" });
      });
    });
    box.show();
  }

  /** Resolves with what the user does next. */
  async run(tested: TestedConnection, { isSaved = false, closesIfPassed }: TestSubject): Promise<Next> {
    const { box, steps, running } = this;
    const { signal } = this.closing;
    const begin = performance.now();
    const started = ({ id, title }: Pick<Step, "id" | "title">) => {
      running.set(id, title);
      this.draw();
    };
    try {
      for await (const step of runConnectionTest(tested, signal, started)) {
        steps.push(step);
        running.delete(step.id);
        this.draw();
      }
    } catch (error) {
      if (!signal.aborted && !hasCode(error, "cancelled")) throw error;
    }
    if (signal.aborted) return this.chosen;
    if (closesIfPassed && steps.every(({ state }) => state === "ok" || state === "skipped")) return { do: "done" };
    box.busy = false;
    box.placeholder = verdict(steps, localize(duration(performance.now() - begin)));
    const next = nextItems(steps, tested.system, isSaved);
    box.items = [...steps.flatMap(stepItems), ...next];
    box.activeItems = next.filter((item) => item.next).slice(0, 1);
    return this.chosen;
  }

  dispose(): void {
    this.box.dispose();
  }

  private draw(): void {
    if (this.closing.signal.aborted) return;
    const items = [...this.steps.flatMap(stepItems), ...[...this.running.values()].map(runningItem)];
    this.box.items = items;
    // Scrolls to the last step, which screen readers then announce.
    this.box.activeItems = items.slice(-1);
  }
}

function verdict(steps: readonly Step[], time: string): string {
  const failed = steps.find(({ state }) => state === "failed");
  if (failed) return l10n.t("“{0}” failed after {1}.", localize(failed.title), time);
  return steps.some(({ state }) => state === "warning")
    ? l10n.t("Connected, with a warning. The test took {0}.", time)
    : l10n.t("Connected. The test took {0}.", time);
}

export type Next =
  | { readonly do: "correct"; readonly fix: FieldFix }
  | { readonly do: "again" | "copy" | "edit" | "health" | "done" | "close" };

interface StepItem extends QuickPickItem {
  /** what happens when it is accepted; absent for information only */
  readonly next?: Next;
}

const ICONS: Record<Step["state"], string> = { ok: "pass", warning: "warning", failed: "error", skipped: "dash" };

function stepItems(step: Step): StepItem[] {
  const { problem } = step;
  const head: StepItem = {
    label: `$(${ICONS[step.state]}) ${noIcons(localize(step.title))}`,
    description: formatDuration(step),
    detail: noIcons(problem ? localize(problem.what) : factsLine(step)) || undefined,
    alwaysShow: true,
  };
  // The details of a refused certificate usually explain why.
  const more = problem ? [problem.why ? localize(problem.why) : "", factsLine(step)].filter(Boolean) : [];
  // The login's fields are offered below, also for a connection that has no profile yet.
  const isOffered = problem?.fix === CORRECT_LOGIN && step.fixes?.length;
  const fix = problem?.fix && !isOffered ? [sentence("lightbulb", localize(problem.fix))] : [];
  return [head, ...more.map((line) => sentence("info", line)), ...fix];
}

const runningItem = (title: Step["title"]): StepItem => ({
  label: `$(loading~spin) ${noIcons(localize(title))}`,
  alwaysShow: true,
});

/** What the user can do about the findings, the most likely first. */
function nextItems(steps: readonly Step[], system: System, isSaved: boolean): StepItem[] {
  const troubled = steps.filter(({ problem }) => problem);
  const failed = steps.some(({ state }) => state === "failed");
  const items = troubled.flatMap(({ fixes = [] }) => fixes).flatMap((fix) => fixItem(fix, system));
  const once = items.filter((one, index) => items.findIndex((other) => isSame(one, other)) === index);
  return [
    { label: troubled.length ? l10n.t("What to do") : l10n.t("Next"), kind: QuickPickItemKind.Separator },
    ...once,
    ...(failed ? [] : [action("check", l10n.t("Done"), { do: "done" })]),
    // Also after a failure, whose cause may be one node that is down.
    ...(isSaved ? [healthItem()] : []),
    action("refresh", l10n.t("Test Again"), { do: "again" }),
    action("edit", l10n.t("Edit Profile…"), { do: "edit" }),
    action("copy", l10n.t("Copy Report"), { do: "copy" }),
    ...(failed ? [action("close", l10n.t("Close"), { do: "close" })] : []),
  ];
}

const healthItem = (): StepItem => ({
  ...action("heart", l10n.t("Show Cluster Health"), { do: "health" }),
  description: l10n.t("Whether the cluster accepts reads and writes"),
});

const isSame = (one: StepItem, other: StepItem): boolean =>
  one.label === other.label && one.description === other.description;

function fixItem(fix: FieldFix, { fields }: System): StepItem[] {
  const field = fields.find(({ name }) => name === fix.field);
  if (!field) return [];
  const label = l10n.t("Change “{0}”…", localize(field.label));
  return [{ ...action("tools", label, { do: "correct", fix }), description: suggested(fix) }];
}

function suggested({ suggestion }: FieldFix): string {
  if (suggestion === true) return l10n.t("Yes");
  if (suggestion === false) return l10n.t("No");
  return suggestion ?? "";
}

/** Keeps `$(check)` in a server's text from being drawn as an icon, by a zero-width joiner. */
const noIcons = (text: string): string => text.replaceAll("$(", "$\u2060(");

const action = (icon: string, label: string, next: Next): StepItem => ({
  label: `$(${icon}) ${label}`,
  next,
  alwaysShow: true,
});

function sentence(icon: string, text: string): StepItem {
  const { label, detail } = twoLines(noIcons(text), env.language);
  return { label: `$(${icon}) ${label}`, detail, alwaysShow: true };
}

/** Columns that fit into a line of the quick pick; a Chinese character takes two. */
const MAX_LINE_COLUMNS = 84;

/** Splits a text over the two lines of a quick pick item, at a word boundary of the language. */
function twoLines(text: string, locale: string): { readonly label: string; readonly detail?: string } {
  const flat = text.replaceAll(/\s+/g, " ").trim();
  let columns = 0;
  let end = 0;
  for (const { segment, index } of new Intl.Segmenter(locale, { granularity: "word" }).segment(flat)) {
    columns += width(segment);
    // Punctuation stays with the word before it.
    if (columns > MAX_LINE_COLUMNS && !/^[\p{P}\s]+$/u.test(segment)) {
      // An opening quote or bracket belongs to the word after it.
      end = /[\p{Ps}\p{Pi}]/u.test(flat.charAt(index - 1)) ? index - 1 : index;
      break;
    }
  }
  if (end === 0) return { label: flat };
  return { label: flat.slice(0, end).trim(), detail: flat.slice(end).trim() };
}

const width = (segment: string): number =>
  [...segment].reduce((sum, char) => sum + (/\p{Script=Han}/u.test(char) ? 2 : 1), 0);

/** What a step found, on one line: "Issued to: localhost · Valid until: …". */
const factsLine = ({ facts }: Step): string =>
  facts.map(({ label, value }) => `${localize(label)}: ${localize(value)}`).join(" · ");

const formatDuration = ({ ms, state }: Step): string => (state === "skipped" ? "" : localize(duration(Math.round(ms))));

/** All steps as plain text, for a ticket: nothing in it is secret. */
function report(title: string, steps: readonly Step[]): string {
  const marks: Record<Step["state"], string> = {
    ok: l10n.t("ok"),
    warning: l10n.t("warning"),
    failed: l10n.t("failed"),
    skipped: l10n.t("nothing to do"),
  };
  const lines = steps.flatMap((step) => [
    [localize(step.title), marks[step.state], formatDuration(step)].filter(Boolean).join(" · "),
    ...[factsLine(step), step.problem ? paragraph(step.problem, localize) : ""]
      .filter(Boolean)
      .map((line) => `    ${line}`),
  ]);
  return [title, "", ...lines, ""].join("\n");
}

import { l10n, window } from "vscode";
import { type Address, formatAddress } from "../../core/address";
import type {
  Answers,
  AppliedEdit,
  Edit,
  EditInput,
  EditOutcome,
  EditPlan,
  EditSource,
} from "../../core/contract/edit";
import { planLines } from "../../core/edit-plan";
import { Failure } from "../../core/failure";
import { groupBy } from "../../core/group-by";
import { inEnglish, type Text, text, verbatim } from "../../core/text";
import { type Answer, askAll } from "../../observer/edits/ask";
import { formatReport, formatSummary } from "../../observer/edits/outcome";
import {
  guardPlan,
  type LongTask,
  type Planner,
  profileChanged,
  requireEditable,
} from "../../observer/edits/plan-edit";
import { connectionLabel } from "../../systems/index";
import { RecentCache } from "../../systems/kit/recent-cache";
import { toUri } from "../documents/uris";
import { escapeMarkup } from "../escape-markup";
import { localize } from "../localize";
import { type Action, inform, report, toLinkAction } from "../notifications";
import type { Services } from "../services";
import type { ClusterView } from "../tree/cluster-view";
import { ensureEditable } from "./allow-editing";
import { confirmEdit } from "./confirm";
import type { Reports } from "./reports";
import type { RunningEdits } from "./running-edits";
import { withSteps, withStepsIfSlow } from "./step-progress";
import { WindowAsker } from "./window-asker";

const MAX_KEPT_FORMS = 10;

/** Names a change in the log and in notifications. */
export interface EditAction extends Pick<Edit, "id" | "title" | "reads"> {
  /** Where a copy comes from. The confirmation then names both ends. */
  readonly source?: string;
}

/** Runs every edit: asks for its inputs, plans, confirms, applies, reports the outcome and refreshes the views. */
export class EditRunner {
  /** The input of edits that did not succeed, by edit and targets. It may hold secrets, so it is never stored. */
  private readonly keptInput = new RecentCache<Map<string, Answer>>(Number.POSITIVE_INFINITY, MAX_KEPT_FORMS);

  constructor(
    private readonly services: Services,
    private readonly reports: Reports,
    private readonly running: RunningEdits,
    private readonly findView: (address: Address) => ClusterView | undefined,
    private readonly openDraft: (edit: Edit, target: Address) => Promise<void>,
  ) {}

  /**
   * @param given answers that are already known
   * @param ownSource plans the edit instead of the session's source, as for a lock
   * @param asksAll true: advanced inputs are asked for at once
   */
  async run(
    edit: Edit,
    targets: readonly Address[],
    given: Answers = {},
    ownSource?: EditSource,
    asksAll = false,
  ): Promise<void> {
    const [first] = targets;
    if (!first) return;
    if (!edit.reads && !ownSource && this.services.observer.connection(first)?.profile.access === "observe") {
      // Not awaited: the offer is a notification, which may never be answered.
      void ensureEditable(this.services.profiles, first)
        .then((mayEdit) => (mayEdit ? this.run(edit, targets, given) : undefined))
        .catch((error: unknown) => report(error, this.services.log));
      return;
    }
    if (!edit.reads) requireEditable(this.services.observer, first);
    if (edit.inEditor && given.document === undefined) return this.openDraft(edit, first);
    const title = formatTitle(edit);
    const inputs = ownSource
      ? await ownSource.form(edit.id, targets, new AbortController().signal)
      : await this.ask(first, (source, signal) => source.form(edit.id, targets, signal));
    const formId = [title, ...targets.map(formatAddress)].join(" ");
    const kept = this.keptInput.get(formId) ?? new Map<string, Answer>();
    this.keptInput.set(formId, kept);
    const correct = { title: l10n.t("Correct Input…"), run: () => this.run(edit, targets, given, ownSource, true) };
    const attempt = async (asked: readonly EditInput[], known: Answers): Promise<void> => {
      const answers = await askAll(asked, new WindowAsker(title, this.services.documents), known, kept);
      if (!answers) return;
      const plan = await this.plan(edit, first, async (_progress, signal) => {
        const source = ownSource ?? (await this.ask(first, async (edits) => edits));
        return source.plan(edit.id, targets, answers, signal);
      });
      const options =
        asked.length < inputs.length ? { title: l10n.t("Options…"), run: () => attempt(inputs, answers) } : undefined;
      const outcome = await this.perform(edit, first, plan, kept.size ? correct : undefined, options);
      if (outcome?.failed.length === 0 && outcome.left.length === 0) kept.clear();
    };
    try {
      await attempt(
        inputs.filter(({ isAdvanced }) => asksAll || !isAdvanced),
        given,
      );
    } catch (error) {
      if (kept.size === 0) throw error;
      void report(error, this.services.log, correct);
    }
  }

  /** Saves a document. Rejects with a `Failure`, also if it was saved only in part. @returns false if it was not confirmed */
  async write(address: Address, content: Uint8Array, loaded: Uint8Array): Promise<boolean> {
    const connection = requireEditable(this.services.observer, address);
    const plan = await this.ask(address, async (source, signal) => source.write?.(address, content, loaded, signal));
    if (!plan) throw new Failure({ code: "unsupported", what: text("This connection cannot be edited.") });
    const outcome = await this.perform(SAVING, address, guardPlan(this.services.observer, address, connection, plan));
    const [failure] = outcome?.failed ?? [];
    if (failure) throw failure;
    return outcome !== undefined;
  }

  /**
   * Plans, confirms, applies and reports any change. It does not end while “Continue…” is offered, so the caller can
   * afterwards remove the files that the plan reads.
   * @param at the connection that is changed, or a profile if the plan changes several and guards each itself
   * @param offer a second button for the confirmation of the first plan
   * @returns the last outcome; undefined if the plan was not confirmed
   */
  async runPlan(
    edit: EditAction,
    at: Address,
    planner: Planner,
    offer?: (plan: EditPlan) => Action | undefined,
  ): Promise<EditOutcome | undefined> {
    const plan = await this.plan(edit, at, planner);
    const outcome = await this.apply(edit, at, plan, offer?.(plan));
    if (!outcome) return undefined;
    const following = this.followUp(edit, at, outcome);
    return outcome.rest ? following : outcome;
  }

  /** Applies and reports a plan that the caller has guarded and the user has confirmed. */
  async applyConfirmed<T extends EditOutcome>(title: Text, at: Address, apply: LongTask<T>): Promise<T> {
    const edit = { id: inEnglish(title), title };
    const outcome = await this.execute(edit, at, apply);
    void this.followUp(edit, at, outcome);
    return outcome;
  }

  private async plan(edit: EditAction, at: Address, planner: Planner): Promise<EditPlan> {
    const { observer } = this.services;
    const connection = edit.reads || !at.connection ? undefined : requireEditable(observer, at);
    const plan = await withStepsIfSlow(l10n.t("{0}: planning", formatTitle(edit)), planner);
    return connection ? guardPlan(observer, at, connection, plan) : plan;
  }

  /** Does not wait for the notification, which may never be answered. */
  private async perform(
    edit: EditAction,
    at: Address,
    plan: EditPlan,
    correct?: Action,
    other?: Action,
  ): Promise<EditOutcome | undefined> {
    const outcome = await this.apply(edit, at, plan, other);
    if (outcome) void this.followUp(edit, at, outcome, correct);
    return outcome;
  }

  /** @returns undefined if the plan was not confirmed */
  private async apply(edit: EditAction, at: Address, plan: EditPlan, other?: Action): Promise<AppliedEdit | undefined> {
    if ((plan.asks || !edit.reads) && !(await this.confirm(edit, at, plan, other))) return undefined;
    return this.execute(edit, at, plan.apply);
  }

  /** Applies a plan that is guarded and confirmed, and refreshes the views. The caller reports the outcome. */
  async execute<T extends EditOutcome>(
    edit: EditAction,
    at: Address,
    apply: LongTask<T>,
    showSteps = withSteps,
  ): Promise<T> {
    const title = formatTitle(edit);
    const outcome = await this.running.track(title, at, () => showSteps(title, apply));
    const { done, failed, left, result } = outcome;
    const figures = `${done.length} done, ${failed.length} failed, ${left.length} left`;
    this.services.log.info(`${at.profile}/${at.connection}: ${edit.id}: ${figures}`);
    this.refreshViews(outcome);
    if (result) await this.reports.show(localize(result.title), result.text);
    return outcome;
  }

  /** Reports an outcome, and applies its rest if the user continues. Never rejects. @returns the last outcome */
  private async followUp(edit: EditAction, at: Address, outcome: AppliedEdit, correct?: Action): Promise<EditOutcome> {
    const { done, failed, rest } = outcome;
    // Repeating an edit that may have been applied could write twice.
    const isUntouched = done.length === 0 && !failed.some(({ unconfirmed }) => unconfirmed);
    const next = rest ? l10n.t("Continue…") : isUntouched ? correct?.title : undefined;
    try {
      if (!(await this.tell(edit, outcome, next))) return outcome;
      if (rest) return (await this.runPlan(edit, at, async () => rest)) ?? outcome;
      await correct?.run();
    } catch (error) {
      void report(error, this.services.log);
    }
    return outcome;
  }

  async confirm(edit: EditAction, at: Address, plan: EditPlan, other?: Action): Promise<boolean> {
    const connection = this.services.observer.connection(at);
    const profile = this.services.profiles.byId(at.profile);
    if (!profile) throw profileChanged(at.profile);
    const where = verbatim(connection ? `${profile.name} › ${connectionLabel(connection)}` : profile.name);
    if (plan.review && !(await this.reviewed(plan.question, where, plan.review))) return false;
    return confirmEdit({
      // Reading changes nothing, so it needs no production warning.
      profile: { name: profile.name, production: profile.production && !edit.reads },
      question: plan.question,
      detail: [
        ...planLines(plan),
        ...(edit.source ? [text("Source: {0}", edit.source), text("Target: {0}", where)] : [where]),
      ],
      button: localize(plan.button),
      other,
    });
  }

  /**
   * A document cannot be scrolled behind a modal dialog, so the list is shown before the confirmation. A quick pick stays
   * open while the user reads, unlike a notification. It covers the first lines, which therefore repeat its text.
   */
  private async reviewed(question: Text, where: Text, review: NonNullable<EditPlan["review"]>): Promise<boolean> {
    const list = review.lines?.map((line) => localize(line)).join("\n") ?? review.text;
    await this.reports.show(localize(review.title), `${localize(question)}\n${localize(where)}\n\n${list}`);
    const go = l10n.t("Continue…");
    const chosen = await window.showQuickPick([go, l10n.t("Cancel")], {
      title: escapeMarkup(localize(question)),
      placeHolder: l10n.t("Nothing has been changed yet. Review the list first."),
      ignoreFocusOut: true,
    });
    return chosen === go;
  }

  /** @returns whether the button `next` was pressed */
  private async tell(edit: EditAction, outcome: AppliedEdit, next?: string): Promise<boolean> {
    const summary = formatSummary(outcome, localize);
    if (!outcome.failed.length && !outcome.left.length) {
      if (summary) void inform(summary);
      return false;
    }
    const all = l10n.t("Show All");
    const link = toLinkAction(outcome.failed.find((failure) => failure.link));
    const buttons = [all, link?.title, next].flatMap((title) => title ?? []);
    const chosen = await window.showErrorMessage(escapeMarkup(summary), ...buttons);
    if (chosen === all) await this.reports.show(formatTitle(edit), formatReport(outcome, localize));
    else if (link && chosen === link.title) await link.run();
    else return chosen !== undefined;
    // Any button closes the notification, and reading the report must not cost the way to continue.
    return outcome.rest ? this.tell(edit, outcome, next) : false;
  }

  private refreshViews({ changed, reveal }: EditOutcome): void {
    for (const [view, own] of groupBy(changed, (address) => this.findView(address))) view?.tree.showEdited(own);
    for (const address of changed) this.services.documents.refresh(toUri(address));
    // A failure to reveal the new row is not a failure of the edit.
    if (reveal)
      void this.findView(reveal)
        ?.reveal(reveal, new AbortController().signal)
        .catch(() => {});
  }

  private ask<T>(at: Address, call: (source: EditSource, signal: AbortSignal) => Promise<T>): Promise<T> {
    return this.services.observer.withEdits(at, new AbortController().signal, call);
  }
}

export const formatTitle = ({ title }: EditAction): string => localize(title).replace(/…$/, "");

/** The edit behind the editor's own “Save”, which no system lists. */
const SAVING: EditAction = { id: "save", title: text("Save") };

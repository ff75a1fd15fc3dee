import { EventEmitter, l10n, window, workspace } from "vscode";
import { type Address, containsAddress, root } from "../../core/address";
import { noteConnection } from "../../core/address-mapping";
import type {
  Answers,
  AppliedEdit,
  Departure,
  Edit,
  EditOutcome,
  EditPlan,
  EditSource,
  PlanUndo,
  WrittenRecord,
} from "../../core/contract/edit";
import { cancelled } from "../../core/deadline";
import { findDestination } from "../../core/edits/departures";
import { CREATE_TOPIC, findMissingTopic } from "../../core/edits/missing-topic";
import { hasCode, isFailure } from "../../core/failure";
import { inEnglish, type Text, text } from "../../core/text";
import { applyEdit, type EditSteps } from "../../observer/edits/apply-edit";
import {
  createFormPlanner,
  type LongTask,
  mayHaveChanged,
  type Planner,
  requireEditable,
} from "../../observer/edits/plan-edit";
import { findSystem } from "../../systems/index";
import { findShownPlace, isInTree } from "../command-kit/current-place";
import { localize } from "../localize";
import { type Action, offerWith, report } from "../notifications";
import type { Services } from "../services";
import type { Sidebar } from "../tree/sidebar";
import { openDocument, toUri } from "../uris";
import { allowEditing, ensureEditable } from "./allow-editing";
import { findRemaining, offerOtherUser } from "./change-user";
import { type EditAction, formatTitle, isSending } from "./edit-action";
import { EditForms, type FormRequest } from "./edit-forms";
import { asFirstStep } from "./first-step";
import { followDepartures } from "./follow-departures";
import { offerWait } from "./offer-wait";
import { hasTrouble, isAllDone } from "./outcome";
import type { PlanQuestions } from "./plan-questions";
import { reportOutcome } from "./report-outcome";
import type { Reports } from "./reports";
import type { RunningEdits } from "./running-edits";
import { listCopyActions } from "./saved-copy-actions";
import { withSteps, withStepsIfSlow } from "./step-progress";
import type { UndoCopies } from "./undo-copies";

/** How an edit is confirmed and shown. */
interface EditStyle extends Pick<EditSteps, "choose" | "size"> {
  readonly showSteps?: typeof withSteps;
}

/** The buttons that the report of an incomplete edit may get. */
interface NextSteps {
  /** Removes the cause, and plans again. */
  readonly remedy?: Action;
  /** Asks for the inputs again. It is offered only if nothing was changed. */
  readonly correct?: Action;
  /** The undo that was applied. If it has left something, the report leads to its copy. */
  readonly undone?: PlanUndo;
}

/** The pages that show what an edit has read or written. */
interface EditPages {
  showPeek(queue: Address): Promise<void>;
  showRecord(record: WrittenRecord): Promise<void>;
}

/** The editor's side of every edit: it asks for the inputs and the confirmation, reports the outcome, and refreshes the views. */
export class EditRunner {
  private readonly forms: EditForms;
  private readonly edited = new EventEmitter<readonly Address[]>();
  /** Gives the addresses that an edit has changed. Unlike the event of documents, it never comes from a poll. */
  readonly onDidEdit = this.edited.event;
  private readonly departed = new EventEmitter<readonly Departure[]>();
  readonly onDidDepart = this.departed.event;
  private readonly wrote = new EventEmitter<readonly Address[]>();
  /** Gives the addresses of `EditOutcome.appended`. */
  readonly onDidWrite = this.wrote.event;

  constructor(
    private readonly services: Services,
    private readonly reports: Reports,
    private readonly running: RunningEdits,
    private readonly copies: UndoCopies,
    private readonly questions: PlanQuestions,
    private readonly getSidebar: () => Sidebar,
    private readonly openDraft: (edit: Edit, target: Address) => Promise<void>,
    private readonly pages: EditPages,
  ) {
    this.forms = new EditForms(services);
  }

  /** Runs an edit for a command. `FormRequest` describes the parameters. */
  async run(edit: Edit, targets: readonly Address[], given: Answers = {}, ownSource?: EditSource): Promise<void> {
    const [first] = targets;
    if (!first) return;
    if (!edit.reads && !ownSource && this.services.observer.connection(first)?.profile.access === "observe") {
      // Not awaited: the offer is a notification, which may never be answered.
      void ensureEditable(this.services.profiles, first)
        .then((mayEdit) => (mayEdit ? this.run(edit, targets, given) : undefined))
        .catch((error: unknown) => report(error, this.services.log));
      return;
    }
    await this.runForm({ edit, targets, given, ownSource });
  }

  /**
   * Runs an edit for a page that waits for the result, such as that of a cell. A read-only profile is therefore asked
   * about in a dialog, which always gets an answer.
   * @returns undefined if the edit was not confirmed, or not applied completely
   */
  async submit(edit: Edit, targets: readonly Address[], given: Answers = {}): Promise<AppliedEdit | undefined> {
    const [first] = targets;
    if (!first || !(edit.reads || (await this.askToAllow(first)))) return undefined;
    return this.runForm({ edit, targets, given });
  }

  /**
   * Like `submit`, for what was typed into one cell. The page shows a success and its Undo, so only trouble is reported.
   */
  async submitCell(edit: Edit, at: Address, answers: Answers): Promise<AppliedEdit | undefined> {
    if (!(await this.askToAllow(at))) return undefined;
    const planner = createFormPlanner(this.services.observer, edit.id, at, [at], answers);
    const outcome = await this.apply(edit, at, planner, {
      choose: (offered, isFirst) => this.questions.chooseForCell(edit, at, offered, isFirst),
      showSteps: withStepsIfSlow,
      size: "cell",
    });
    if (!outcome) return undefined;
    const remedy = offerOtherUser(this.services.observer, at, outcome.failed, () => this.runPlan(edit, at, planner));
    if (hasTrouble(outcome)) void this.followUp(edit, at, outcome, { remedy });
    return isAllDone(outcome) ? outcome : undefined;
  }

  /**
   * Plans and applies the `undo` of an outcome. It asks only in production, or if the plan has something to say.
   * @param shownIn "page" if a page shows the success, so that only trouble is reported
   * @returns undefined if it was not confirmed, or not applied completely
   */
  async undo(at: Address, undo: PlanUndo, shownIn: "page" | "report" = "page"): Promise<AppliedEdit | undefined> {
    const choose: EditStyle["choose"] = async (offered) =>
      this.questions.mustConfirm(at, offered.plan) ? this.questions.choose(UNDOING, at, offered) : offered.plan;
    return this.runUndo(at, undo, { choose, showSteps: withStepsIfSlow }, shownIn);
  }

  /** Like `undo`, but it always shows the plan, whose further button leads to the copy. */
  reviewUndo(at: Address, undo: PlanUndo): Promise<AppliedEdit | undefined> {
    const useCopy = {
      title: l10n.t("Use the Copy…"),
      run: async () => {
        const actions = await this.listCopyActions(at, undo);
        const items = actions.map((action) => ({ ...action, label: action.title }));
        await (await window.showQuickPick(items, { title: l10n.t("Use the Copy"), ignoreFocusOut: true }))?.run();
      },
    };
    const choose: EditStyle["choose"] = (offered) => this.questions.choose(UNDOING, at, offered, useCopy);
    return this.runUndo(at, undo, { choose }, "report");
  }

  /** A refusal, and the report of an undo that has left something, get the buttons that lead to the copy. */
  private async runUndo(
    at: Address,
    undo: PlanUndo,
    style: EditStyle,
    shownIn: "page" | "report",
  ): Promise<AppliedEdit | undefined> {
    const outcome = await this.apply(UNDOING, at, (_progress, signal) => undo(signal), style).catch(
      async (error: unknown) => {
        if (!hasCode(error, "cancelled")) offerWith(error, await this.listCopyActions(at, undo));
        throw error;
      },
    );
    if (!outcome) return undefined;
    const remedy = offerOtherUser(this.services.observer, at, outcome.failed, () => this.reviewUndo(at, undo));
    if (hasTrouble(outcome)) void this.followUp(UNDOING, at, outcome, { remedy, undone: undo });
    else if (shownIn === "report") void this.followUp(UNDOING, at, outcome);
    return isAllDone(outcome) ? outcome : undefined;
  }

  private async listCopyActions(at: Address, { copy }: PlanUndo): Promise<readonly Action[]> {
    const bringBack = async (planner: Planner) =>
      (await this.askToAllow(at)) && this.runPlan(BRINGING_BACK, at, planner);
    return listCopyActions({ reports: this.reports, bringBack }, copy);
  }

  /** Resolves with false if the profile stays read-only. */
  async askToAllow(at: Address): Promise<boolean> {
    const profile = this.services.profiles.byId(at.profile);
    if (profile?.access !== "observe") return true;
    await allowEditing(profile);
    return this.services.profiles.byId(at.profile)?.access === "edit";
  }

  private async runForm(request: FormRequest): Promise<AppliedEdit | undefined> {
    const { edit, targets, given, ownSource } = request;
    const [first] = targets;
    if (!first) return undefined;
    if (!edit.reads) requireEditable(this.services.observer, first);
    if (edit.opens === "draft" && given.document === undefined) {
      await this.openDraft(edit, first);
      return undefined;
    }
    const { observer, log } = this.services;
    const { kept, hasOptions, isConfirmation, ask } = await this.forms.open(request, first);
    const correct = { title: l10n.t("Correct Input…"), run: () => this.runForm({ ...request, listsInputs: true }) };
    let applied: AppliedEdit | undefined;
    const options = {
      title: l10n.t("Options…"),
      async run() {
        applied = await correct.run();
      },
    };
    const choose: EditStyle["choose"] = async (offered, isFirst) => {
      if (isConfirmation && isFirst && !this.questions.mustConfirm(first, offered.plan)) return offered.plan;
      return this.questions.chooseOrSkip(edit, first, offered, isFirst, hasOptions ? options : undefined);
    };
    let answers: Answers | undefined;
    const repeat = async () => {
      const remaining = await findRemaining(observer, targets);
      if (await this.runForm({ edit, targets: remaining, given: answers ?? given, ownSource })) kept.clear();
    };
    const findRemedy = (errors: readonly unknown[]) => offerOtherUser(observer, first, errors, repeat);
    try {
      answers = await ask();
      if (!answers) return undefined;
      const planner = createFormPlanner(observer, edit.id, first, targets, answers, ownSource);
      const outcome = await this.apply(edit, first, planner, { choose });
      if (!outcome) return applied;
      // Not awaited: the notification may never be answered.
      void this.followUp(edit, first, outcome, {
        remedy: findRemedy(outcome.failed),
        correct: kept.size ? correct : undefined,
      });
      if (!isAllDone(outcome)) return undefined;
      kept.clear();
      return outcome;
    } catch (error) {
      const action = findRemedy([error]) ?? (kept.size ? correct : undefined);
      if (!action) throw error;
      void report(error, log, action);
      return undefined;
    }
  }

  /** Saves a document. Rejects with a `Failure`, also if it was saved only in part. @returns false if it was not confirmed */
  async write(address: Address, content: Uint8Array, loaded: Uint8Array): Promise<boolean> {
    const planner: Planner = (_progress, signal) =>
      this.services.observer.withEdits(address, signal, (source, inner) =>
        source.write?.(address, content, loaded, inner),
      );
    const outcome = await this.apply(SAVING, address, planner, {
      choose: (offered) => this.questions.choose(SAVING, address, offered),
    });
    if (outcome) void this.followUp(SAVING, address, outcome);
    const [failure] = outcome?.failed ?? [];
    if (failure) throw failure;
    return outcome !== undefined;
  }

  /**
   * Plans, confirms, applies and reports any change. It does not end while a button can repeat it, so the caller can
   * afterwards remove the files that the plan reads.
   * @param at the connection that is changed, or a profile if the plan changes several and guards each itself
   * @param offer a further button for the confirmation
   * @returns the last outcome; undefined if the plan was not confirmed
   */
  async runPlan(
    edit: EditAction,
    at: Address,
    planner: Planner,
    offer?: (plan: EditPlan) => Action | undefined,
  ): Promise<EditOutcome | undefined> {
    const outcome = await this.apply(edit, at, planner, {
      choose: (offered, isFirst) => this.questions.chooseOrSkip(edit, at, offered, isFirst, offer?.(offered.plan)),
    });
    if (!outcome) return undefined;
    const remedy = offerOtherUser(this.services.observer, at, outcome.failed, () => this.runPlan(edit, at, planner));
    const following = this.followUp(edit, at, outcome, { remedy });
    return outcome.rest || remedy ? following : outcome;
  }

  /** Applies a plan that the caller has guarded and the user has confirmed. The caller reports the outcome. */
  applyConfirmed<T extends EditOutcome>(title: Text, at: Address, apply: LongTask<T>): Promise<T> {
    return this.execute({ id: inEnglish(title), title }, at, apply);
  }

  /** Plans with progress. The user may wait for a target that is in use, or create the topic that a document is sent to. */
  private async plan(edit: EditAction, at: Address, planner: Planner): Promise<EditPlan> {
    const title = formatTitle(edit);
    try {
      return await withStepsIfSlow(l10n.t("{0}: planning", title), planner)
        .catch((error: unknown) => offerWait(error, title, planner))
        .catch(rethrowAt(at));
    } catch (error) {
      if (!isSending(edit)) throw error;
      await this.createMissingTopic(at, error);
      return this.plan(edit, at, planner);
    }
  }

  /** Offers to create the topic that a failure reports as missing. It rejects unless the topic was created. */
  private async createMissingTopic(at: Address, error: unknown): Promise<void> {
    const name = isFailure(error) ? findMissingTopic(error.what, error.why) : undefined;
    const system = findSystem(this.services.observer.connection(at)?.system ?? "");
    const creation = system?.edits?.find(({ id }) => id === CREATE_TOPIC);
    if (name === undefined || !creation) throw error;
    const source = await this.services.observer.loadEdits(at, new AbortController().signal);
    const created = await this.runForm({
      edit: creation,
      targets: [root(at.profile, at.connection)],
      given: { name },
      ownSource: asFirstStep(source),
      listsInputs: false,
    });
    if (!created) throw cancelled(creation.title);
  }

  /** Resolves with undefined if the plan was not confirmed. */
  private apply(
    edit: EditAction,
    at: Address,
    planner: Planner,
    { choose, showSteps, size }: EditStyle,
  ): Promise<AppliedEdit | undefined> {
    const host = { observer: this.services.observer, openStore: () => this.copies.open(), say: localize };
    return applyEdit(host, {
      at,
      reads: edit.reads,
      size,
      plan: () => this.plan(edit, at, planner),
      choose,
      run: (apply) => this.execute(edit, at, apply, showSteps),
    });
  }

  /** Applies a plan that is guarded and confirmed, and refreshes the views. The caller reports the outcome. */
  async execute<T extends EditOutcome>(
    edit: EditAction,
    at: Address,
    apply: LongTask<T>,
    showSteps = withSteps,
  ): Promise<T> {
    const title = formatTitle(edit);
    const outcome = await this.running.track(title, at, () => showSteps(title, apply)).catch(rethrowAt(at));
    for (const failure of outcome.failed) noteConnection(failure, at);
    const { done, failed, left, lastCopy } = outcome;
    const figures = `${done.length} done, ${failed.length} failed, ${left.length} left`;
    this.services.log.info(`${at.profile}/${at.connection}: ${edit.id}: ${figures}`);
    // Revealing a row would take the focus from the editor, where the next Ctrl+Enter is pressed.
    this.refreshViews(isSending(edit) ? { ...outcome, reveal: undefined } : outcome);
    if (outcome.open) await openDocument(toUri(outcome.open), { preview: false });
    if (outcome.peeked) await this.pages.showPeek(outcome.peeked);
    if (lastCopy)
      await window.showTextDocument(await workspace.openTextDocument({ language: "json", content: lastCopy }), {
        preview: false,
      });
    return outcome;
  }

  /** Reports an outcome, and applies its rest if the user continues. Never rejects. @returns the last outcome */
  private async followUp(
    edit: EditAction,
    at: Address,
    outcome: AppliedEdit,
    { remedy, correct, undone }: NextSteps = {},
  ): Promise<EditOutcome> {
    const { rest, undo } = outcome;
    let last: EditOutcome = outcome;
    const resume = rest && {
      title: l10n.t("Continue…"),
      run: async () => {
        last = (await this.runPlan(edit, at, async () => rest)) ?? outcome;
      },
    };
    // Repeating an edit that may have been applied could write twice.
    const next = remedy ?? resume ?? (mayHaveChanged(outcome) ? undefined : correct);
    const actions: Action[] = [];
    if (next && !isAllDone(outcome)) actions.push(next);
    if (undo) actions.push({ title: l10n.t("Undo"), run: () => this.undo(at, undo, "report") });
    if (undone) actions.push(...(await this.listCopyActions(at, undone)));
    const record = outcome.appended?.at(-1);
    if (record) actions.push({ title: l10n.t("Show in Topic"), run: () => this.pages.showRecord(record) });
    await reportOutcome(this.reports, this.services.log, edit, outcome, actions);
    return last;
  }

  async confirm(edit: EditAction, at: Address, plan: EditPlan): Promise<boolean> {
    return (await this.questions.chooseOrSkip(edit, at, { plan }, true)) !== undefined;
  }

  private refreshViews({ changed, departures, reveal, appended }: EditOutcome): void {
    const { documents, log } = this.services;
    const sidebar = this.getSidebar();
    const shown = sidebar.tree.showEdited(changed);
    // Whoever renames what they are typing in goes on typing.
    const active = isInTree() ? undefined : findShownPlace();
    const keepsFocus = Boolean(active && departures && findDestination(departures, active));
    if (departures) this.departed.fire(departures);
    for (const address of changed) documents.refresh(toUri(address));
    void documents.checkExistence((address) => changed.some((place) => containsAddress(place, address)));
    if (departures) followDepartures(documents, departures, keepsFocus).catch((error: unknown) => report(error, log));
    this.edited.fire(changed);
    if (appended) this.wrote.fire(appended.map(({ address }) => address));
    // A failure to reveal the new row is not a failure of the edit.
    if (reveal)
      void shown.then(() => sidebar.revealWritten(reveal, new AbortController().signal, !keepsFocus)).catch(() => {});
  }
}

/** The edit behind the editor's own “Save”, which no system lists. */
const SAVING: EditAction = { id: "save", title: text("Save") };
const UNDOING: EditAction = { id: "undo", title: text("Undo") };
const BRINGING_BACK: EditAction = { id: "bringBack", title: text("Bring Back") };

/** Edits do not run in the session pool, which records the connection of other failures. */
const rethrowAt =
  (at: Address) =>
  (error: unknown): never => {
    noteConnection(error, at);
    throw error;
  };

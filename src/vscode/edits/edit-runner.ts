import { setTimeout as sleep } from "node:timers/promises";
import { l10n, window } from "vscode";
import { type Address, formatAddress } from "../../core/address";
import type {
  Answers,
  AppliedEdit,
  Edit,
  EditOutcome,
  EditPlan,
  EditSource,
  SendTarget,
  SentRecord,
} from "../../core/contract/edit";
import type { Connection } from "../../core/contract/system";
import { planLines } from "../../core/edit-plan";
import { Failure, isFailure } from "../../core/failure";
import { type Text, text, verbatim } from "../../core/text";
import { type Answer, askAll } from "../../observer/edits/ask";
import { formatReport, formatSummary } from "../../observer/edits/outcome";
import { connectionLabel } from "../../systems/index";
import { RecentCache } from "../../systems/kit/recent-cache";
import { toUri } from "../documents/uris";
import { escapeMarkup } from "../escape-markup";
import { localize } from "../localize";
import { type Action, inform, report, withProgress } from "../notifications";
import type { Services } from "../services";
import type { ClusterView } from "../tree/cluster-view";
import { ensureEditable } from "./allow-editing";
import { confirmEdit } from "./confirm";
import type { Reports } from "./reports";
import { WindowAsker } from "./window-asker";

const MAX_KEPT_FORMS = 10;

/** Runs every edit: asks for its inputs, plans, confirms, applies, reports the outcome and refreshes the views. */
export class EditRunner {
  /** The input of edits that did not succeed, by edit and targets. It may hold secrets, so it is never stored. */
  private readonly keptInput = new RecentCache<Map<string, Answer>>(Number.POSITIVE_INFINITY, MAX_KEPT_FORMS);

  constructor(
    private readonly services: Services,
    private readonly reports: Reports,
    private readonly findView: (address: Address) => ClusterView | undefined,
    private readonly openDraft: (edit: Edit, target: Address) => Promise<void>,
  ) {}

  /**
   * @param given answers that are already known
   * @param ownSource plans the edit instead of the session's source, as for a lock
   */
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
    this.connection(first, edit);
    if (edit.inEditor && given.document === undefined) return this.openDraft(edit, first);
    const title = formatTitle(edit);
    const inputs = ownSource
      ? await ownSource.form(edit.id, targets, new AbortController().signal)
      : await this.ask(first, (source, signal) => source.form(edit.id, targets, signal));
    const formId = [title, ...targets.map(formatAddress)].join(" ");
    const kept = this.keptInput.get(formId) ?? new Map<string, Answer>();
    this.keptInput.set(formId, kept);
    const correct = { title: l10n.t("Correct Input…"), run: () => this.run(edit, targets, given, ownSource) };
    try {
      const answers = await askAll(inputs, new WindowAsker(title, this.services.documents), given, kept);
      if (!answers) return;
      const connection = this.connection(first, edit);
      const source = ownSource ?? (await this.ask(first, async (edits) => edits));
      const plan = await withProgressIfSlow(title, (signal) => source.plan(edit.id, targets, answers, signal));
      const outcome = await this.perform(edit, first, connection, plan, kept.size ? correct : undefined);
      if (outcome?.failed.length === 0 && outcome.left.length === 0) kept.clear();
    } catch (error) {
      if (kept.size === 0) throw error;
      void report(error, this.services.log, correct);
    }
  }

  /** Saves a document. Rejects with a `Failure`, also if it was saved only in part. @returns false if it was not confirmed */
  async write(address: Address, content: Uint8Array, loaded: Uint8Array): Promise<boolean> {
    const connection = this.connection(address, SAVING);
    const plan = await this.ask(address, async (source, signal) => source.write?.(address, content, loaded, signal));
    if (!plan) throw new Failure({ code: "unsupported", what: text("This connection cannot be edited.") });
    const outcome = await this.perform(SAVING, address, connection, plan);
    const [failure] = outcome?.failed ?? [];
    if (failure) throw failure;
    return outcome !== undefined;
  }

  /** Sends records again, also those of another connection. @param at the connection that gets them */
  async send(at: Address, records: readonly SentRecord[], to: SendTarget): Promise<void> {
    const connection = this.connection(at, SENDING);
    const source = await this.ask(at, async (edits) => edits);
    const plan = await withProgressIfSlow(formatTitle(SENDING), async (signal) => source.send?.(records, to, signal));
    if (!plan) throw new Failure({ code: "unsupported", what: text("This connection does not accept records.") });
    await this.perform(SENDING, at, connection, plan);
  }

  /**
   * @param planned the connection that the plan is about
   * @returns the outcome; undefined if it was not confirmed
   */
  private async perform(
    edit: Edit,
    at: Address,
    planned: Connection,
    plan: EditPlan,
    correct?: Action,
  ): Promise<EditOutcome | undefined> {
    if ((plan.asks || !edit.reads) && !(await this.confirmed(edit, at, plan))) return undefined;
    // The profile and its server may have changed while the confirmation was open.
    const connection = this.connection(at, edit);
    const { profile, name } = connection;
    if (!edit.reads && connection !== planned) throw profileChanged(profile.name);
    const outcome = await withProgress(formatTitle(edit), (signal, progress) => {
      let done = 0;
      return plan
        .apply(({ text: message, fraction }) => {
          const increment = fraction === undefined ? undefined : Math.max(0, fraction * 100 - done);
          done += increment ?? 0;
          progress.report({ message: escapeMarkup(localize(message)), increment });
        }, signal)
        .catch((error: unknown) => unconfirmedOutcome(error, at));
    });
    const { done, failed, left } = outcome;
    const figures = `${done.length} done, ${failed.length} failed, ${left.length} left`;
    this.services.log.info(`${profile.id}/${name}: ${edit.id}: ${figures}`);
    this.refreshViews(at, outcome);
    const { rest, result } = outcome;
    if (result) await this.reports.show(localize(result.title), result.text);
    const resume = rest && { title: l10n.t("Continue…"), run: () => this.perform(edit, at, connection, rest) };
    // Repeating an edit that may have been applied could write twice.
    const isUntouched = done.length === 0 && !failed.some(({ unconfirmed }) => unconfirmed);
    void this.tell(edit, outcome, resume ?? (isUntouched ? correct : undefined)).catch((error: unknown) =>
      report(error, this.services.log),
    );
    return outcome;
  }

  private async confirmed(edit: Edit, at: Address, plan: EditPlan): Promise<boolean> {
    const connection = this.connection(at, edit);
    const profile = this.services.profiles.byId(connection.profile.id);
    if (!profile) throw observeOnly(connection.profile.name);
    const where = verbatim(`${profile.name} › ${connectionLabel(connection)}`);
    if (plan.review && !(await this.reviewed(plan.question, where, plan.review))) return false;
    return confirmEdit({
      // Reading changes nothing, so it needs no production warning.
      profile: { name: profile.name, production: profile.production && !edit.reads },
      question: plan.question,
      detail: [...planLines(plan), where],
      button: localize(plan.button),
    });
  }

  /**
   * A document cannot be scrolled behind a modal dialog, so the list is shown before the confirmation. A quick pick stays
   * open while the user reads, unlike a notification. It covers the first lines, which therefore repeat its text.
   */
  private async reviewed(question: Text, where: Text, review: NonNullable<EditPlan["review"]>): Promise<boolean> {
    await this.reports.show(localize(review.title), `${localize(question)}\n${localize(where)}\n\n${review.text}`);
    const go = l10n.t("Continue…");
    const chosen = await window.showQuickPick([go, l10n.t("Cancel")], {
      title: escapeMarkup(localize(question)),
      placeHolder: l10n.t("Nothing has been changed yet. Review the list first."),
      ignoreFocusOut: true,
    });
    return chosen === go;
  }

  private async tell(edit: Edit, outcome: AppliedEdit, next?: Action): Promise<void> {
    const summary = formatSummary(outcome, localize);
    if (!outcome.failed.length && !outcome.left.length) {
      if (summary) await inform(summary);
      return;
    }
    const all = l10n.t("Show All");
    const chosen = await window.showErrorMessage(escapeMarkup(summary), all, ...(next ? [next.title] : []));
    if (next && chosen === next.title) await next.run();
    if (chosen === all) await this.reports.show(formatTitle(edit), formatReport(outcome, localize));
  }

  private refreshViews(at: Address, { changed, reveal }: EditOutcome): void {
    const view = this.findView(at);
    view?.tree.showEdited(changed);
    for (const address of changed) this.services.documents.refresh(toUri(address));
    // A failure to reveal the new row is not a failure of the edit.
    if (reveal) void view?.reveal(reveal, new AbortController().signal).catch(() => {});
  }

  private ask<T>(at: Address, call: (source: EditSource, signal: AbortSignal) => Promise<T>): Promise<T> {
    return this.services.observer.withEdits(at, new AbortController().signal, call);
  }

  /** The connection, where its profile allows the edit. */
  private connection(at: Address, { reads }: Edit): Connection {
    const connection = this.services.observer.connection(at);
    if (connection && (reads || connection.profile.access === "edit")) return connection;
    throw observeOnly(connection?.profile.name ?? at.profile);
  }
}

/** A change that may have been made is reported and refreshes the views, even if the user cancelled it. */
function unconfirmedOutcome(error: unknown, at: Address): AppliedEdit {
  if (!isFailure(error) || !error.unconfirmed) throw error;
  return { done: [], failed: [error], left: [], changed: [at] };
}

export const formatTitle = ({ title }: Edit): string => localize(title).replace(/…$/, "");

/** The edit behind the editor's own “Save”, which no system lists. */
const SAVING: Edit = { id: "save", title: text("Save"), on: [], group: "change" };

/** Records are sent from the Search panel. */
const SENDING: Edit = { id: "send", title: text("Send Again"), on: [], group: "create" };

const profileChanged = (profile: string): Failure =>
  new Failure({
    code: "changed",
    what: text("The profile {0} has changed in the meantime, so nothing was done.", verbatim(profile)),
    fix: text("Try again with the changed profile."),
  });

const observeOnly = (profile: string): Failure =>
  new Failure({
    code: "forbidden",
    what: text("The profile {0} is read-only.", verbatim(profile)),
    fix: text("Run “Allow Editing…” from the Command Palette to make changes."),
  });

/** milliseconds after which progress is shown, with a way to cancel */
const PROGRESS_DELAY = 700;

/** Shows cancellable progress if planning takes long: the number of calls depends on what is to be changed. */
async function withProgressIfSlow<T>(title: string, plan: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const stop = new AbortController();
  const planning = plan(stop.signal);
  const waiting = sleep(PROGRESS_DELAY, "long" as const, { ref: false });
  if ((await Promise.race([planning.then(() => "quick" as const), waiting])) === "quick") return planning;
  return withProgress(l10n.t("{0}: planning", title), (signal) => {
    signal.addEventListener("abort", () => stop.abort());
    return planning;
  });
}

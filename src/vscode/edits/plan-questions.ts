import { l10n } from "vscode";
import type { Address } from "../../core/address";
import type { EditPlan } from "../../core/contract/edit";
import type { Connection } from "../../core/contract/system";
import { isRoutine, layOutPlan } from "../../core/edits/edit-plan";
import { hasOwnWarning } from "../../core/edits/routine";
import { acceptSideLosses, listKinds, nameOutcome } from "../../core/edits/side-losses";
import { type Text, text, verbatim } from "../../core/text";
import { inSense } from "../../core/wording/in-sense";
import { nameContainers } from "../../observer/edits/name-containers";
import type { OfferedEdit } from "../../observer/edits/plan-edit";
import { profileChanged } from "../../observer/edits/plan-edit";
import { connectionLabel, findSystem } from "../../systems/index";
import { localize } from "../localize";
import type { Action } from "../notifications";
import type { Services } from "../services";
import { setConfirmsCellEdits, settings } from "../settings";
import { confirmEdit } from "./confirm";
import { type EditAction, isSending } from "./edit-action";
import type { Reports } from "./reports";
import type { SkippedQuestions } from "./skipped-questions";

/** Asks whether a plan is to be applied, and knows which questions the user has turned off. */
export class PlanQuestions {
  constructor(
    private readonly services: Services,
    private readonly reports: Reports,
    private readonly skipped: SkippedQuestions,
  ) {}

  /** Asks for confirmation, unless the edit only reads. Resolves with the plan of the button that was pressed. */
  async choose(
    edit: EditAction,
    at: Address,
    { plan, withUndo }: OfferedEdit,
    other?: Action,
  ): Promise<EditPlan | undefined> {
    if (edit.reads && !plan.asks) return plan;
    const connection = this.services.observer.connection(at);
    const profile = this.services.profiles.byId(at.profile);
    if (!profile) throw profileChanged(at.profile);
    const where = connection ? nameServer(profile.name, connection) : verbatim(profile.name);
    const containers = await nameContainers(this.services.observer, at);
    const { review, sideLosses } = plan;
    const button = localize(nameOutcome(plan.button, sideLosses));
    const chosen = await confirmEdit({
      // Reading changes nothing, so it needs no production warning.
      profile: { name: profile.name, production: profile.production && !edit.reads },
      question: plan.question,
      ...layOutPlan(plan),
      footer: [
        ...(edit.source ? [text("Source: {0}", edit.source), text("Target: {0}", where)] : [where]),
        ...containers,
      ],
      openDetails: review && ((lines) => this.showReview(lines, review)),
      buttons: withUndo ? [button, l10n.t("{0} with Undo", button)] : [button],
      other,
      losesOtherData: Boolean(sideLosses?.length || plan.repeats),
    });
    if (chosen === undefined) return undefined;
    return acceptSideLosses(chosen === button ? plan : (withUndo ?? plan), listKinds(sideLosses));
  }

  /**
   * Like `choose`, but the user can turn off the routine question before a document is sent.
   * @param isFirst See `EditSteps.choose`.
   */
  async chooseOrSkip(
    edit: EditAction,
    at: Address,
    offered: OfferedEdit,
    isFirst: boolean,
    other?: Action,
  ): Promise<EditPlan | undefined> {
    const { plan } = offered;
    const system = this.services.observer.connection(at)?.system;
    const maySkip = isFirst && isSending(edit) && !this.isProduction(at) && !hasOwnWarning(plan);
    if (!maySkip || !system) return this.choose(edit, at, offered, other);
    if (this.skipped.has(system)) return plan;
    let isSkipped = false;
    const stopAsking = {
      title: l10n.t("Always {0} in This Workspace", localize(plan.button)),
      run: async () => {
        await this.skipped.add(system);
        isSkipped = true;
      },
    };
    const chosen = await this.choose(edit, at, offered, other ?? stopAsking);
    return isSkipped ? plan : chosen;
  }

  /** Like `chooseOrSkip`, for what was typed into one cell. Only an edit that can be undone may go without the question. */
  async chooseForCell(
    edit: EditAction,
    at: Address,
    offered: OfferedEdit,
    isFirst: boolean,
  ): Promise<EditPlan | undefined> {
    const { plan } = offered;
    const maySkip = isFirst && plan.undo !== undefined && plan.undo.kind !== "none" && !this.mustConfirm(at, plan);
    let isSkipped = maySkip && !settings.confirmsCellEdits();
    const stopAsking = {
      title: l10n.t("Always Change Cells Without Asking"),
      async run() {
        await setConfirmsCellEdits(false);
        isSkipped = true;
      },
    };
    const chosen = isSkipped ? plan : await this.choose(edit, at, offered, maySkip ? stopAsking : undefined);
    return isSkipped ? plan : chosen;
  }

  /** Whether a plan needs its question even after the user has already asked for the edit, as with Undo. */
  mustConfirm(at: Address, plan: EditPlan): boolean {
    return this.isProduction(at) || !isRoutine(plan);
  }

  /** A profile that is gone counts as production. */
  private isProduction(at: Address): boolean {
    return this.services.profiles.byId(at.profile)?.production !== false;
  }

  private showReview(lines: readonly Text[], review: NonNullable<EditPlan["review"]>): Promise<void> {
    const list = review.lines?.map(localize).join("\n") ?? review.text;
    return this.reports.show(localize(review.title), `${lines.map(localize).join("\n")}\n\n${list}`);
  }
}

/** "dev › Redis at localhost:6379" */
const nameServer = (profile: string, connection: Connection): Text =>
  inSense(
    "server",
    text(
      "{0} at {1}",
      `${profile} › ${connectionLabel(connection)}`,
      findSystem(connection.system)?.endpoint(connection.values) ?? "",
    ),
  );

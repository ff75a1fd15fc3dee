import { debug, l10n } from "vscode";
import { root } from "../../core/address";
import { listKinds, nameOutcome } from "../../core/edits/side-losses";
import { type Text, text } from "../../core/text";
import { formatPlaces } from "../../core/wording/place-names";
import { applyRestore, type RestoreOutcome } from "../../observer/edits/checkpoints/apply-restore";
import type { Checkpoint } from "../../observer/edits/checkpoints/checkpoint";
import type { CheckpointStore } from "../../observer/edits/checkpoints/checkpoint-store";
import {
  assertRestorable,
  type DoubtedServer,
  listSideLosses,
  type PlannedRestore,
  planAgain,
  planRestore,
} from "../../observer/edits/checkpoints/plan-restore";
import type { CheckpointCall } from "../../observer/edits/checkpoints/save-checkpoint";
import { nameContainers } from "../../observer/edits/name-containers";
import { parsePlace } from "../../observer/runs/run-places";
import { ask, notify } from "../dialogs";
import { ensureEditable } from "../edits/allow-editing";
import { withStepsIfSlow } from "../edits/step-progress";
import { localize } from "../localize";
import { confirm, report } from "../notifications";
import type { FeatureHost } from "../panels/frame/context";
import { Panels } from "../panels/frame/panels";
import { settings } from "../settings";
import type { ShownPlan } from "./plan-overview";
import { PlanPanel } from "./plan-panel";
import { describeOutcome, explainUnplanned } from "./restore-report";
import { describeRestore, formatQuestion } from "./restore-texts";

/** What a command wants of a restore. */
export interface RestoreRequest extends Pick<ShownPlan, "button" | "warnings"> {
  readonly skipsNewRecords: boolean;
  /** Throws if the restore must not begin now. The plan may have been open for long. */
  assertReady?(): void;
  /** The program that `next` starts. */
  readonly program?: Text;
  /** Runs after a restore in which no write has failed. */
  readonly next?: (planned: PlannedRestore) => Promise<void>;
}

type PendingRestore = RestoreRequest & ShownPlan;

const RESTORING = text("Restore Checkpoint");
/** Every panel has an interval, although this one never polls. */
const INTERVAL_MS = 1_000;
const PANEL = root("window", "restore");

/** Leads from a checkpoint to its restore: the plan, the confirmation or the table, the writes, and what follows. */
export class EditorRestore {
  private readonly panel: PlanPanel;
  private readonly panels: Panels<ShownPlan>;
  /** The restore that the panel shows. */
  private shown: PendingRestore | undefined;
  /** The servers that the user has accepted in this window, so that a restart is asked about once. */
  private readonly accepted = new Set<string>();

  /** @param runAlone keeps saves and other restores from running at the same time */
  constructor(
    private readonly host: FeatureHost,
    private readonly store: CheckpointStore,
    private readonly runAlone: <T>(work: () => Promise<T>) => Promise<T>,
  ) {
    const reportError = (error: unknown) => void report(error, host.services.log);
    this.panel = new PlanPanel({
      confirm: async () => this.confirm(await this.refresh()),
      refresh: async (skipsNewRecords) => void (await this.refresh(skipsNewRecords)),
      narrow: (choices) => this.panels.show(PANEL, choices),
      report: reportError,
    });
    this.panels = new Panels(this.panel, { ...host, report: reportError }, () => INTERVAL_MS);
    host.extension.subscriptions.push(this.panels);
  }

  /** Restores without running anything afterwards. */
  startAlone(checkpoint: Checkpoint): Promise<void> {
    const warnings = debug.activeDebugSession
      ? [text("A debug session is running. Its program may write again, or fail.")]
      : [];
    return this.start(checkpoint, { button: text("Restore"), skipsNewRecords: false, warnings });
  }

  async start(checkpoint: Checkpoint, request: RestoreRequest): Promise<void> {
    const { observer, profiles } = this.host.services;
    assertRestorable(observer, checkpoint);
    for (const { places } of checkpoint.parts) if (!(await ensureEditable(profiles, places[0]))) return;
    this.closePanel();
    const planned = await this.plan((call) =>
      planRestore(call, checkpoint, {
        excluded: settings.excludedPlaces().flatMap((entry) => parsePlace(observer, entry) ?? []),
        skipsNewRecords: request.skipsNewRecords,
        acceptServer: (server) => this.acceptServer(checkpoint, server),
      }),
    ).catch((error: unknown) => {
      throw explainUnplanned(error, request.program);
    });
    await this.confirm({ ...request, planned });
  }

  /** The one confirmation of a restore. */
  private async confirm(restore: PendingRestore | undefined): Promise<void> {
    if (!restore) return;
    const { planned, warnings } = restore;
    const losses = listSideLosses(planned);
    const [button, showPlan] = [localize(nameOutcome(restore.button, losses)), l10n.t("Show Plan")];
    const { lines, footer } = describeRestore(planned, warnings);
    const containers = await Promise.all(
      planned.parts.map(({ part }) => nameContainers(this.host.services.observer, part.places[0])),
    );
    const chosen = await ask({
      question: formatQuestion(planned.checkpoint),
      lines,
      footer: [...footer, ...containers.flat()],
      // Enter must not accept a side loss.
      buttons: losses.length ? [showPlan, button] : [button, showPlan],
    });
    if (chosen === button) return this.apply(restore);
    if (chosen !== showPlan) return;
    this.show(restore);
    this.panels.show(PANEL);
  }

  private async apply(restore: PendingRestore): Promise<void> {
    const { planned, assertReady, next } = restore;
    const { host, store } = this;
    assertReady?.();
    const profile = root(planned.parts[0]?.part.places[0].profile ?? "", "");
    const outcome = await this.runAlone(() =>
      host.editor.applyConfirmed(RESTORING, profile, (progress, signal) =>
        applyRestore(
          { observer: host.services.observer, store, progress, signal },
          planned,
          listKinds(listSideLosses(planned)),
        ),
      ),
    );
    this.closePanel();
    if (await this.tell(restore, outcome)) await next?.(planned);
  }

  /** Reports the outcome. Resolves with true if the program may start. */
  private async tell(restore: PendingRestore, outcome: RestoreOutcome): Promise<boolean> {
    const { planned, next, program } = restore;
    const { checkpoint, skipsNewRecords } = planned;
    const { state, firstCopy } = outcome;
    const { severity, lines, details } = describeOutcome(outcome, { isUndo: checkpoint.isUndo, program }, localize);
    // Where other programs write all the time, something always differs again. That must not prevent every run.
    if (next && state === "overtaken") {
      const question = program ? text("Run {0} anyway?", program) : text("Continue anyway?");
      return (
        (await ask({ question, lines, details, buttons: [program ? l10n.t("Run") : l10n.t("Continue")] })) !== undefined
      );
    }
    // Both buttons lead to a new plan and its confirmation, since a notification can stay open for long.
    const retry = { title: l10n.t("Try Again"), run: () => this.start(checkpoint, { ...restore, skipsNewRecords }) };
    const undo = firstCopy && { title: l10n.t("Undo"), run: () => this.startAlone(firstCopy) };
    const actions = [...(state === "failed" ? [retry] : []), ...(undo ? [undo] : [])];
    notify({ severity, lines, details, actions }).catch((error: unknown) => report(error, this.host.services.log));
    return state === "restored";
  }

  private async acceptServer({ id }: Checkpoint, { places, identity, why }: DoubtedServer): Promise<boolean> {
    const key = `${id} ${formatPlaces(places)} ${identity}`;
    if (this.accepted.has(key)) return true;
    const isAccepted = await confirm(
      l10n.t("Is {0} the server that this checkpoint was saved from?", formatPlaces(places)),
      localize(
        text(
          "{0} On another server, a restore would delete all that the checkpoint lacks. You see the plan next.",
          why,
        ),
      ),
      l10n.t("Yes, Use This Server"),
    );
    if (isAccepted && identity !== undefined) this.accepted.add(key);
    return isAccepted;
  }

  /** Plans the restore in the panel again. */
  private async refresh(skipsNewRecords?: boolean): Promise<PendingRestore | undefined> {
    const { shown } = this;
    if (!shown) return undefined;
    return this.show({ ...shown, planned: await this.plan((call) => planAgain(call, shown.planned, skipsNewRecords)) });
  }

  private plan(planner: (call: CheckpointCall) => Promise<PlannedRestore>): Promise<PlannedRestore> {
    const { host, store } = this;
    return this.runAlone(() =>
      withStepsIfSlow(localize(RESTORING), (progress, signal) =>
        planner({ observer: host.services.observer, store, progress, signal }),
      ),
    );
  }

  private show(restore: PendingRestore): PendingRestore {
    this.shown = restore;
    this.panel.show(restore);
    return restore;
  }

  private closePanel(): void {
    this.shown = undefined;
    this.panels.dispose();
  }
}

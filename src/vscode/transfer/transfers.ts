import { commands, l10n, type Uri, window, workspace } from "vscode";
import { type Address, containsAddress, findCommonPlace, shownPath } from "../../core/address";
import { shown } from "../../core/bytes";
import type { Coverage } from "../../core/contract/coverage";
import type { ImportFormat, ImportOptions } from "../../core/contract/transfer";
import { isComplete, warningLines } from "../../core/coverage";
import { Failure, hasCode } from "../../core/failure";
import { plural, type Text, text } from "../../core/text";
import type { Planner } from "../../observer/edits/plan-edit";
import { planFileCopy } from "../../observer/edits/transfer/copy-files";
import { withCopyPlan } from "../../observer/edits/transfer/copy-items";
import type { Selection } from "../../observer/edits/transfer/export-items";
import { exportToFile } from "../../observer/edits/transfer/export-items";
import { openImportFile } from "../../observer/edits/transfer/import-file";
import { planImport } from "../../observer/edits/transfer/plan-import";
import type { Observer } from "../../observer/observer";
import { findSystem, labelPath } from "../../systems/index";
import { askPlace } from "../command-kit/ask-place";
import { fileName } from "../deliver-rows";
import { notify } from "../dialogs";
import { saveRecords } from "../drafts/save-to-file";
import { pickDestination } from "../edits/allow-editing";
import type { EditAction } from "../edits/edit-action";
import type { EditRunner } from "../edits/edit-runner";
import { withStepsIfSlow } from "../edits/step-progress";
import { formatFile, suggestFile, toDiskPath } from "../file-locations";
import { localize } from "../localize";
import { type Action, confirm, inform, report } from "../notifications";
import type { Services } from "../services";
import { askTarget } from "./ask-target";
import { offerOptions } from "./confirm-transfer";
import { askAboutTrace, askFormat, formatPlace } from "./questions";
import { canExport, type TransferCommand } from "./transfer-rows";

export interface TransferHost {
  readonly services: Services;
  readonly editor: Pick<EditRunner, "runPlan">;
}

const EXPORT_TITLE = text("Export");
const COPY_TITLE = text("Copy To");
const IMPORTING: EditAction = { id: "importItems", title: text("Import") };
const COPYING: EditAction = { id: "copyTo", title: text("Copy") };

/** The steps of exporting, importing and copying the items of one system. */
export class Transfers {
  private readonly observer: Observer;

  constructor(
    private readonly host: TransferHost,
    private readonly system: string,
  ) {
    this.observer = host.services.observer;
  }

  /** @param filter of the view, if it may hide a part of the places */
  async run(command: TransferCommand, [given, ...others]: readonly Address[], filter?: string): Promise<void> {
    if (command === "importItems") return this.importItems(given);
    if (command === "saveToFile") return given && saveRecords(this.observer, [given, ...others]);
    const first =
      given ?? (await askPlace(this.observer, command === "copyTo" ? COPY_TITLE : EXPORT_TITLE, [this.system]));
    if (first && (!filter || (await confirmUnfiltered(filter)))) await this[command]({ places: [first, ...others] });
  }

  async exportItems(wanted: Selection): Promise<void> {
    const { observer } = this;
    const selection = await askAboutTrace(observer, wanted);
    if (!selection) return;
    const place = findCommon(selection);
    const name = shownPath(labelPath(observer.connection(place), place.path)).slice(0, MAX_NAME_LENGTH);
    const title = localize(EXPORT_TITLE);
    const file = await window.showSaveDialog({
      title,
      defaultUri: suggestFile(`${fileName(`${place.connection} ${name}`)}.jsonl`),
      filters: { "JSON Lines": ["jsonl"] },
    });
    if (!file) return;
    const coverage = await withStepsIfSlow(title, (progress, signal) =>
      exportToFile(observer, selection, toDiskPath(file), progress, signal),
    );
    await reportExport(file, coverage);
  }

  async copyTo(wanted: Selection): Promise<void> {
    const { observer, system } = this;
    const connection = await this.askConnection(COPY_TITLE, wanted.places[0]);
    const areFiles = !canExport(system);
    const like = areFiles ? wanted.places[0] : findCommon(wanted);
    const target = connection && (await askTarget(observer, COPY_TITLE, connection, like));
    // That would double records, or overwrite keys and documents with older values.
    if (target && !areFiles && wanted.places.every((place) => containsAddress(target, place)))
      throw new Failure({
        code: "invalid",
        what: text("The items are already in {0}.", formatPlace(observer, target)),
        fix: text("Choose another target."),
      });
    const selection = target && (areFiles ? wanted : await askAboutTrace(observer, wanted));
    if (!target || !selection) return;
    const action = { ...COPYING, source: formatPlace(observer, findCommon(wanted)) };
    await offerOptions(system, (options, offer) => {
      const run = (planner: Planner) => this.host.editor.runPlan(action, target, planner, offer);
      return areFiles
        ? run((_progress, signal) => planFileCopy(observer, wanted.places, target, options, signal))
        : withCopyPlan(observer, selection, target, options, run);
    });
  }

  private async importItems(given: Address | undefined): Promise<void> {
    const { observer } = this;
    const at = given ?? (await this.askConnection(IMPORTING.title));
    const target = at && (await askTarget(observer, IMPORTING.title, at));
    if (!target) return;
    const title = l10n.t("Import into {0}", formatPlace(observer, target));
    const [file] = (await window.showOpenDialog({ title, openLabel: localize(IMPORTING.title) })) ?? [];
    if (file && (await saveIfEdited(file))) await this.importFile(toDiskPath(file), target, title);
  }

  /** If a file without the first line of an export is refused, or its plan is declined, it offers the other formats. */
  private async importFile(path: string, target: Address, title: string, as?: ImportFormat): Promise<void> {
    const { log } = this.host.services;
    let taken: ImportFormat | undefined;
    let isPlanned = false;
    const onFormat = (format: ImportFormat) => {
      taken = format;
    };
    const correct: Action = {
      title: l10n.t("Import As…"),
      run: async () => {
        const format = await askFormat(this.system, title, taken);
        if (format) await this.importFile(path, target, title, format);
      },
    };
    const toPlanner =
      (options: ImportOptions): Planner =>
      async (progress, signal) => {
        const onRead = (fraction: number) => progress({ text: text("Checking the items…"), fraction });
        const input = await openImportFile(path, signal, { onRead });
        // The log is a file, so it outlives a window that crashes.
        const onResumable = (advice: Text) => log.info(`${shown(input.name)}: ${localize(advice)}`);
        const plan = await planImport(this.observer, target, input, { ...options, as, onFormat, onResumable }, signal);
        isPlanned = true;
        return plan;
      };
    try {
      const outcome = await offerOptions(this.system, (options, offer) =>
        this.host.editor.runPlan(IMPORTING, target, toPlanner(options), offer),
      );
      if (outcome || !taken) return;
      // Not awaited: a notification may never be answered.
      void inform(l10n.t("Nothing was imported."), correct.title).then(
        (chosen) => chosen && correct.run().catch((error: unknown) => report(error, log)),
      );
    } catch (error) {
      if (!taken || isPlanned || !hasCode(error, "invalid")) throw error;
      void report(error, log, correct);
    }
  }

  /** @param source its own connection is listed last */
  private askConnection(title: Text, source?: Address): Promise<Address | undefined> {
    const own = source && this.observer.connection(source);
    const list = () =>
      this.observer
        .connections()
        .filter(({ system }) => system === this.system)
        .sort((one, other) => Number(one === own) - Number(other === own));
    const none = l10n.t("No profile has a connection to {0} yet.", findSystem(this.system)?.title ?? this.system);
    return pickDestination(this.host.services.profiles, list, { title: localize(title), none });
  }
}

/** Characters of a place in a file's name, which may have 255 bytes. */
const MAX_NAME_LENGTH = 40;

const findCommon = ({ places }: Selection): Address =>
  places.reduce((common, place) => findCommonPlace(common, place) ?? common);

const confirmUnfiltered = (filter: string): Promise<boolean> =>
  confirm(
    l10n.t("Include the items that the filter “{0}” hides?", filter),
    l10n.t("Everything below the selected rows is read. To take only some items, select their rows."),
    l10n.t("Include All"),
  );

/** An import reads the disk, and would miss the changes in an editor. Returns false if they stay unsaved. */
async function saveIfEdited(file: Uri): Promise<boolean> {
  const edited = workspace.textDocuments.find(({ uri, isDirty }) => isDirty && uri.toString() === file.toString());
  if (!edited) return true;
  return (
    (await confirm(l10n.t("Save {0} before importing it?", formatFile(file)), "", l10n.t("Save"))) && edited.save()
  );
}

async function reportExport(file: Uri, coverage: Coverage): Promise<void> {
  const done = plural(coverage.read, "Exported 1 item to {1}.", "Exported {0} items to {1}.", formatFile(file));
  // `showTextDocument` refuses files above 50 MB.
  const actions = [{ title: l10n.t("Open"), run: async () => commands.executeCommand("vscode.open", file) }];
  if (isComplete(coverage)) return notify({ severity: "info", lines: [done], actions });
  return notify({
    severity: "warning",
    lines: [text("The export is incomplete."), ...warningLines(coverage), done],
    actions,
  });
}

// “Save to File…”, which puts drafts or records into a new or an existing records file.
import { l10n, Range, TextEditorRevealType, type Uri, window, workspace } from "vscode";
import type { Address } from "../../core/address";
import type { Gap } from "../../core/contract/coverage";
import { warningLines } from "../../core/coverage";
import { RECORDS_FILE_ENDING, toRecordsFileName } from "../../core/input/records-file-name";
import { joinSentences, plural, text } from "../../core/text";
import type { Observer } from "../../observer/observer";
import { pickOne } from "../command-kit/command";
import { notify } from "../dialogs";
import { withStepsIfSlow } from "../edits/step-progress";
import { escapeMarkup } from "../escape-markup";
import { suggestFile } from "../file-locations";
import { localize } from "../localize";
import { loadRecordsSystem } from "./records-system";
import { replaceText } from "./replace-text";

export const SAVE_TO_FILE = text("Save to File…");
const MAX_OFFERED_FILES = 100;

/** It only reads, so a read-only profile has it too. */
export async function saveRecords(observer: Observer, places: readonly [Address, ...Address[]]): Promise<void> {
  const drafts: string[] = [];
  const editable: string[] = [];
  const gaps: Gap[] = [];
  await withStepsIfSlow(localize(SAVE_TO_FILE), async (_progress, signal) => {
    const source = await observer.exportSource(places[0], signal);
    for await (const page of source.read({ places, asDrafts: true }, signal)) {
      drafts.push(...page.lines.map(String));
      editable.push(...(page.editableDrafts ?? page.lines.map(String)));
      gaps.push(...(page.gaps ?? []));
    }
  });
  const chosen = editable.some((draft, at) => draft !== drafts[at]) ? await askForm(editable, drafts) : drafts;
  if (!chosen || (chosen.length && !(await saveDrafts(chosen, places[0].path[1] ?? "")))) return;
  const missing = places.length - drafts.length;
  if (missing <= 0) return;
  const summary = joinSentences(
    plural(missing, "1 record was not saved.", "{0} records were not saved."),
    text("Only committed records that still exist can be saved."),
  );
  void notify({ severity: "warning", lines: [summary, ...warningLines({ read: drafts.length, gaps })] });
}

async function askForm(editable: readonly string[], exact: readonly string[]): Promise<readonly string[] | undefined> {
  const forms = [
    {
      label: l10n.t("As fields"),
      detail: l10n.t("Easy to edit. Values are sent with the same content, but not byte for byte."),
      drafts: editable,
    },
    {
      label: l10n.t("Byte for byte"),
      detail: l10n.t("Such a value is saved as one string, or as Base64."),
      drafts: exact,
    },
  ];
  const placeHolder = l10n.t("Fields would change the bytes of a value, such as its spaces");
  return (await pickOne(forms, { title: localize(SAVE_TO_FILE), placeHolder }))?.drafts;
}

/** Resolves with false if the user cancels. @param topic that of the drafts that name none */
export async function saveDrafts(drafts: readonly string[], topic: string): Promise<boolean> {
  const { language } = await loadRecordsSystem();
  // An invalid draft is refused before any question.
  const fresh = language.addDrafts("", drafts, topic);
  const chosen = await askFile(topic);
  if (!chosen) return false;
  const { file, isReplaced } = chosen;
  const exists = await workspace.fs.stat(file).then(
    () => true,
    () => false,
  );
  if (!exists) await workspace.fs.writeFile(file, Buffer.from(fresh));
  const editor = await window.showTextDocument(file, { preview: false });
  if (!exists) return true;
  const { document } = editor;
  const line = isReplaced ? 0 : document.lineCount;
  const content = isReplaced ? fresh : language.addDrafts(document.getText(), drafts, topic);
  if (await replaceText(document, content)) await document.save();
  editor.revealRange(new Range(line, 0, line, 0), TextEditorRevealType.InCenter);
  return true;
}

async function askFile(topic: string): Promise<{ readonly file: Uri; readonly isReplaced: boolean } | undefined> {
  const title = localize(SAVE_TO_FILE);
  const found = await workspace.findFiles(`**/*${RECORDS_FILE_ENDING}`, "**/node_modules/**", MAX_OFFERED_FILES);
  if (found.length) {
    const existing = found
      .map((uri) => ({ label: escapeMarkup(l10n.t("Add to {0}", workspace.asRelativePath(uri))), uri }))
      .sort((one, other) => one.label.localeCompare(other.label));
    const chosen = await pickOne([{ label: l10n.t("New File…"), uri: undefined }, ...existing], { title });
    if (!chosen || chosen.uri) return chosen?.uri && { file: chosen.uri, isReplaced: false };
  }
  const file = await window.showSaveDialog({ title, defaultUri: suggestFile(topic + RECORDS_FILE_ENDING) });
  if (!file) return undefined;
  const path = toRecordsFileName(file.path);
  // The dialog has asked about replacing only the name that was typed.
  return { file: file.with({ path }), isReplaced: path === file.path };
}

import { isAbsolute } from "node:path";
import { l10n, type QuickPickItem, type TextDocument, Uri, window, workspace } from "vscode";
import { SCHEME } from "../../core/address";
import { clip, shown, utf8 } from "../../core/bytes";
import type { EditInput } from "../../core/contract/edit";
import { Failure } from "../../core/failure";
import { isValidJson } from "../../core/json/json-layout";
import { size, text, verbatim } from "../../core/text";
import { unformatValue } from "../../observer/decoding/formatted-value";
import type { DocumentCache } from "../documents/document-cache";
import { escapeMarkup } from "../escape-markup";
import { formatFile, suggestFile, toDiskPath } from "../file-locations";
import { localize } from "../localize";
import { DECODED_SCHEME, isFormatted } from "../uris";
import { type Answer, type Asker, type Step, validateInput } from "./ask-inputs";
import { REPORT_SCHEME } from "./reports";

type AnswerItem = QuickPickItem & { answer: () => Promise<Answer | undefined> };

const MAX_TYPED_BYTES = 100_000;

/** Asks with input boxes and lists. After a failed attempt, Enter accepts the previous answer. */
export class WindowAsker implements Asker {
  /** @param title of what is done */
  constructor(
    private readonly title: string,
    private readonly documents: DocumentCache,
  ) {}

  ask(input: EditInput, step: Step, previous?: Answer): Promise<Answer | undefined> {
    const kept = previous?.value;
    const initial = typeof kept === "string" ? kept : undefined;
    switch (input.type) {
      case "choice":
        return this.choose(input, step, initial);
      case "content":
        return this.content(input, step, previous);
      case "files":
        return Array.isArray(kept) ? this.keepFiles(input, step, kept) : this.open(input);
      case "folder":
      case "saveFolder":
        return this.open(input, initial);
      case "saveFile":
        return this.saveFile({ ...input, fallback: initial ?? input.fallback });
      default:
        return this.type(previous ? { ...input, fallback: initial } : input, step);
    }
  }

  private formatTitle({ label }: EditInput, { number, of }: Step): string {
    const progress = of === undefined || of < 2 ? "" : ` (${number}/${of})`;
    return escapeMarkup(`${this.title}: ${localize(label)}${progress}`);
  }

  private async type(input: EditInput, step: Step): Promise<Answer | undefined> {
    const prompt = input.help ? escapeMarkup(localize(input.help)) : "";
    const value = await window.showInputBox({
      title: this.formatTitle(input, step),
      prompt: input.optional ? l10n.t("{0} Leave empty to skip.", prompt).trim() : prompt,
      value: input.fallback,
      ignoreFocusOut: true,
      validateInput: (typed) => {
        const problem = validateInput(input, typed);
        return problem && escapeMarkup(localize(problem));
      },
    });
    if (value === undefined) return undefined;
    return value === "" && input.optional ? {} : { value };
  }

  private async choose(input: EditInput, step: Step, previous?: string): Promise<Answer | undefined> {
    const items = (input.options ?? []).map(({ value, label, detail }) => ({
      label: escapeMarkup(localize(label)),
      detail: detail && escapeMarkup(localize(detail)),
      description:
        value === previous ? l10n.t("previous choice") : value === input.fallback ? l10n.t("default") : undefined,
      value,
    }));
    const first = previous ?? input.fallback;
    items.sort((one, other) => Number(other.value === first) - Number(one.value === first));
    const chosen = await this.pick(items, input, step);
    return chosen && { value: chosen.value };
  }

  private async content(input: EditInput, step: Step, previous?: Answer): Promise<Answer | undefined> {
    const kept = previous?.value instanceof Uint8Array ? previous.value : undefined;
    const keptText = kept && kept.length <= MAX_TYPED_BYTES ? utf8(kept) : undefined;
    // An input box drops line breaks.
    const fallback = keptText !== undefined && !/\p{Cc}/u.test(keptText) ? keptText : undefined;
    const description = kept && escapeMarkup(clip(shown(kept.subarray(0, 400)), 80));
    const items: AnswerItem[] = [];
    if (kept && fallback === undefined)
      items.push({ label: l10n.t("Keep Previous Input"), description, answer: async () => previous });
    items.push({
      label: l10n.t("Enter Text…"),
      description: fallback && description,
      answer: () => this.typeContent({ ...input, fallback: fallback ?? input.fallback }, step),
    });
    const document = window.activeTextEditor?.document;
    if (document && readEditorContent(document, this.documents)) {
      const answer = async () => {
        // The user can still correct the text while the list is open.
        const value = readEditorContent(document, this.documents);
        return value && { value };
      };
      items.push({ label: l10n.t("From the Active Editor"), description: escapeMarkup(document.fileName), answer });
    }
    items.push({ label: l10n.t("From a File…"), answer: () => this.contentOfFile(input, step) });
    if (input.optional)
      items.splice(previous && !kept ? 0 : items.length, 0, { label: l10n.t("Skip"), answer: async () => ({}) });
    const chosen = await this.pickOrType(items, input, step);
    return typeof chosen === "string" ? this.typeContent({ ...input, fallback: chosen }, step) : chosen?.answer();
  }

  /** The list looks like an input box, so users type their text into it. A text that matches no item is returned. */
  private pickOrType(
    items: readonly AnswerItem[],
    input: EditInput,
    step: Step,
  ): Promise<AnswerItem | string | undefined> {
    const box = window.createQuickPick<AnswerItem>();
    box.title = this.formatTitle(input, step);
    box.placeholder = input.help && localize(input.help);
    box.ignoreFocusOut = true;
    box.items = items;
    return new Promise<AnswerItem | string | undefined>((resolve) => {
      box.onDidAccept(() => resolve(box.selectedItems[0] ?? box.value));
      box.onDidHide(() => resolve(undefined));
      box.show();
    }).finally(() => box.dispose());
  }

  private async keepFiles(input: EditInput, step: Step, value: readonly string[]): Promise<Answer | undefined> {
    const items: AnswerItem[] = [
      {
        label: l10n.t("Keep Previous Input"),
        description: escapeMarkup(shown(value.join(", "))),
        answer: async () => ({ value }),
      },
      { label: l10n.t("Choose Other Files…"), answer: () => this.open(input) },
    ];
    return (await this.pick(items, input, step))?.answer();
  }

  private async typeContent(input: EditInput, step: Step): Promise<Answer | undefined> {
    const typed = await this.type({ ...input, optional: false }, step);
    return typeof typed?.value === "string" ? { value: Buffer.from(typed.value) } : undefined;
  }

  private async contentOfFile(input: EditInput, step: Step): Promise<Answer | undefined> {
    const [file] = (await window.showOpenDialog({ title: this.formatTitle(input, step) })) ?? [];
    return file && { value: await contentOfFile(file) };
  }

  private pick<T extends QuickPickItem>(items: readonly T[], input: EditInput, step: Step): Thenable<T | undefined> {
    const placeHolder = input.help && localize(input.help);
    return window.showQuickPick(items, { title: this.formatTitle(input, step), placeHolder, ignoreFocusOut: true });
  }

  private async open(input: EditInput, initial?: string): Promise<Answer | undefined> {
    const files = input.type === "files";
    const chosen = await window.showOpenDialog({
      title: `${this.title}: ${localize(input.label)}`,
      openLabel: localize(input.label),
      defaultUri: initial ? Uri.file(initial) : undefined,
      canSelectFiles: files,
      canSelectFolders: !files,
      canSelectMany: files,
    });
    const [first] = chosen ?? [];
    if (!chosen || !first) return undefined;
    return { value: files ? chosen.map(toDiskPath) : toDiskPath(first) };
  }

  private async saveFile({ label, fallback = "" }: EditInput): Promise<Answer | undefined> {
    const chosen = await window.showSaveDialog({
      title: `${this.title}: ${localize(label)}`,
      // A previous answer is a whole path; the form only suggests a name.
      defaultUri: isAbsolute(fallback) ? Uri.file(fallback) : suggestFile(fallback),
    });
    return chosen && { value: toDiskPath(chosen) };
  }
}

/** largest file that is read as one value: Redis accepts no larger ones */
const MAX_BYTES = 512 * 1024 * 1024;

/**
 * The content of an editor as bytes. Undefined for a document of ours that is not exactly a value: a part of one, its
 * decoded form, or a Kafka record with its metadata would be sent as if it were the value.
 */
function readEditorContent(document: TextDocument, documents: DocumentCache): Uint8Array | undefined {
  const stored = document.isDirty && isFormatted(document.uri) ? documents.part(document.uri) : undefined;
  if (stored && isValidJson(document.getText())) return unformatValue(stored, Buffer.from(document.getText()));
  // Of our documents, only whole values can be changed.
  if (document.isDirty || ![SCHEME, DECODED_SCHEME, REPORT_SCHEME].includes(document.uri.scheme))
    return Buffer.from(document.getText());
  const part = document.uri.scheme === SCHEME ? documents.part(document.uri) : undefined;
  if (!part) return undefined;
  const { language, notice, next, previous, writable, bytes } = part;
  return writable || [language, notice, next, previous].every((mark) => mark === undefined) ? bytes : undefined;
}

/** The bytes of a file. Throws a failure "tooLarge" before it is read. */
async function contentOfFile(file: Uri): Promise<Uint8Array> {
  const { size: bytes } = await workspace.fs.stat(file);
  if (bytes <= MAX_BYTES) return workspace.fs.readFile(file);
  throw new Failure({
    code: "tooLarge",
    what: text("{0} is {1}; the maximum value size is {2}.", verbatim(formatFile(file)), size(bytes), size(MAX_BYTES)),
    fix: text("Choose a smaller file."),
  });
}

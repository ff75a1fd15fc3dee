import { join } from "node:path";
import {
  CodeLens,
  Disposable,
  FileSystemError,
  l10n,
  languages,
  Range,
  type TextDocument,
  type Uri,
  window,
  workspace,
} from "vscode";
import { DRAFTS_FOLDER } from "../../connections/stored";
import type { Address } from "../../core/address";
import type { Edit, Template } from "../../core/contract/edit";
import { nothingAt } from "../../core/failure";
import { text } from "../../core/text";
import { findSystem } from "../../systems/index";
import { DRAFT_SCHEME, draftTarget, draftUri, findDraftEdit } from "../documents/draft-uri";
import { ensureUtf8 } from "../documents/encoding";
import type { EditRunner } from "../edits/edit-runner";
import { escapeMarkup } from "../escape-markup";
import { localize } from "../localize";
import { explain, inform } from "../notifications";
import type { Services } from "../services";
import { SECTION } from "../settings";
import { askFormats, askTopic, CHANGE_TOPIC } from "./ask-topic";
import { askTypes } from "./ask-types";
import { DraftFiles } from "./draft-files";
import { asFirstAttempt, listOtherFormats, resolveTopic, toOrigin, toTopicAddress, withTopic } from "./draft-topic";
import { DraftValidation } from "./draft-validation";
import { registerRecordCompletion } from "./record-completion";
import { rememberingSend } from "./remember-send";
import { replaceText } from "./replace-text";
import { SAVE_TO_FILE, saveDrafts } from "./save-to-file";

export interface DraftHost {
  readonly services: Services;
  readonly editor: Pick<EditRunner, "run" | "onDidEdit">;
  /** the extension's global storage folder */
  readonly storage: string;
}

/** The editor tabs of edits that open a draft. Saving keeps a draft; only `produce` writes to a server. */
export class Drafts implements Disposable {
  readonly files: DraftFiles;
  private readonly validation: DraftValidation;
  private readonly registrations: Disposable;
  /** templates that `open` has read for the file system */
  private readonly opening = new Map<string, string>();
  private readonly producing = new Set<string>();

  constructor(private readonly host: DraftHost) {
    const { services, editor, storage } = host;
    this.files = new DraftFiles(join(storage, DRAFTS_FOLDER), async (uri) => {
      try {
        return this.opening.get(uri.toString()) ?? formatTemplate(await this.template(draftTarget(uri)));
      } catch (error) {
        throw FileSystemError.Unavailable(escapeMarkup(explain(error)));
      }
    });
    const selector = { scheme: DRAFT_SCHEME };
    this.validation = new DraftValidation(services, editor, { selector, findTarget });
    this.registrations = Disposable.from(
      this.validation,
      languages.registerCodeLensProvider(selector, { provideCodeLenses: buildLenses }),
      registerRecordCompletion(services.observer, selector, (document) => {
        const target = findTarget(document);
        return isRecordDraft(document.uri) ? { connection: target, draftTopic: target.path[1] } : undefined;
      }),
    );
  }

  async open(edit: Edit, target: Address): Promise<void> {
    const uri = draftUri(edit.id, target);
    const isSaved = await this.files.isSaved(uri);
    // A saved draft opens even if its record is gone.
    const template = await this.template(draftTarget(uri)).catch((error: unknown) => {
      if (!isSaved) throw error;
    });
    const fresh = template ? formatTemplate(template) : undefined;
    if (fresh) this.opening.set(uri.toString(), fresh);
    try {
      const { document } = await window.showTextDocument(uri, { preview: false });
      await ensureUtf8(document);
      const isRedirected = findTarget(document).path[1] !== target.path[1];
      if (!(template?.isCopy || isRedirected) || document.getText().replaceAll("\r\n", "\n") === fresh) return;
    } finally {
      this.opening.delete(uri.toString());
    }
    if (await inform(l10n.t("This is your earlier draft, which differs from the original."), l10n.t("Reset Draft")))
      await this.reset(uri);
  }

  async produce(uri?: Uri): Promise<void> {
    const document = await draftAt(uri);
    const key = document?.uri.toString() ?? "";
    // A double click would queue a second confirmation behind the first.
    if (!document || this.producing.has(key)) return;
    this.producing.add(key);
    try {
      if (isRecordDraft(document.uri) && !(await askTypes(document, this.validation))) return;
      // Both are read at once, since the text names the topic.
      const [target, content] = [findTarget(document), document.getText()];
      const system = this.host.services.observer.connection(target)?.system ?? "";
      const edit = findSystem(system)?.edits?.find(({ id, opens }) => opens === "draft" && id === document.uri.query);
      if (!edit) throw nothingAt(target);
      if (document.isDirty) await document.save();
      void this.validation.update(document);
      const { observer, sentRecords } = this.host.services;
      const isCopy = edit.id === "editAndResend" && observer.connection(target)?.profile.access === "edit";
      const source = isCopy ? await observer.loadEdits(target, new AbortController().signal) : undefined;
      const remembering = source && rememberingSend(source, sentRecords, draftTarget(document.uri), target);
      await this.host.editor.run(edit, [target], { document: Buffer.from(content) }, remembering);
    } finally {
      this.producing.delete(key);
    }
  }

  async changeTopic(uri?: Uri): Promise<void> {
    const document = await draftAt(uri);
    if (!document || !isRecordDraft(document.uri)) return;
    const current = findTarget(document);
    const topic = await askTopic(this.host.services.observer, current, document.getText());
    if (topic === undefined || topic === current.path[1]) return;
    const { content } = await this.template(toTopicAddress(current, topic));
    const formats = await askFormats(topic, listOtherFormats(document.getText(), content));
    if (formats) await replaceText(document, withTopic(document.getText(), topic, formats));
  }

  async removeFailureHeaders(uri?: Uri): Promise<void> {
    const document = await draftAt(uri);
    if (document && isRecordDraft(document.uri)) await replaceText(document, asFirstAttempt(document.getText()));
  }

  async saveToFile(uri?: Uri): Promise<void> {
    const document = await draftAt(uri);
    if (document && isRecordDraft(document.uri))
      await saveDrafts([document.getText()], findTarget(document).path[1] ?? "");
  }

  /** Replaces the text with a new template, which Undo reverts, and deletes the saved draft. */
  async reset(uri?: Uri): Promise<void> {
    const document = await draftAt(uri);
    if (!document) return;
    const content = formatTemplate(await this.template(draftTarget(document.uri)));
    if ((await replaceText(document, content)) && (await document.save())) await this.files.remove(document.uri);
  }

  dispose(): void {
    this.registrations.dispose();
  }

  private async template(address: Address): Promise<Template> {
    const { signal } = new AbortController();
    const { observer } = this.host.services;
    const template = await observer.withEdits(address, signal, (edits, inner) => edits.template?.(address, inner));
    const isRecord = template.isCopy && address.path[0] === "topics";
    return isRecord ? { ...template, content: toOrigin(template.content, address.path[1]) } : template;
  }
}

const formatTemplate = ({ notes, content }: Template): string =>
  [...notes.map((note) => `// ${localize(note)}`), content].join("\n");

async function draftAt(uri = window.activeTextEditor?.document.uri): Promise<TextDocument | undefined> {
  return uri?.scheme === DRAFT_SCHEME ? workspace.openTextDocument(uri) : undefined;
}

const isRecordDraft = (uri: Uri): boolean => findDraftEdit(uri)?.labelDraft === undefined;

function findTarget(document: TextDocument): Address {
  const opened = draftTarget(document.uri);
  return isRecordDraft(document.uri) ? resolveTopic(opened, document.getText()) : opened;
}

function buildLenses(document: TextDocument): CodeLens[] {
  const { uri } = document;
  const target = findTarget(document);
  const connection = `${target.profile} › ${target.connection}`;
  const label =
    findDraftEdit(uri)?.labelDraft?.(connection, target) ??
    text("Produce to {0}…", `${connection} › ${target.path[1]}`);
  const lens = (id: string, title: string) =>
    new CodeLens(new Range(0, 0, 0, 0), { title, command: `${SECTION}.${id}`, arguments: [uri] });
  return [
    lens("produceDraft", `$(play) ${escapeMarkup(localize(label))}`),
    ...(isRecordDraft(uri) && asFirstAttempt(document.getText()) !== document.getText()
      ? [lens("removeDraftFailureHeaders", l10n.t("Make It a First Attempt"))]
      : []),
    ...(isRecordDraft(uri)
      ? [lens("changeDraftTopic", localize(CHANGE_TOPIC)), lens("saveDraftToFile", localize(SAVE_TO_FILE))]
      : []),
    lens("resetDraft", l10n.t("Reset Draft")),
  ];
}

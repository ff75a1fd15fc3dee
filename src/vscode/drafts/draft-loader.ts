import {
  Disposable,
  type ExtensionContext,
  FileSystemError,
  type FileSystemProvider,
  type Uri,
  workspace,
} from "vscode";
import type { Address } from "../../core/address";
import type { Edit } from "../../core/contract/edit";
import type { Command } from "../command-kit/command";
import { DRAFT_SCHEME } from "../documents/draft-uri";
import type { EditRunner } from "../edits/edit-runner";
import type { Services } from "../services";
import type { Drafts } from "./drafts";

/** Registers what VS Code needs to restore the tab of a draft, and loads the rest when the first draft opens. */
export class DraftLoader {
  private drafts: Promise<Drafts> | undefined;

  constructor(
    private readonly context: ExtensionContext,
    private readonly services: Services,
    private readonly editor: EditRunner,
  ) {}

  start(): Disposable[] {
    const refuse = (uri: Uri): never => {
      throw FileSystemError.NoPermissions(uri);
    };
    const files: FileSystemProvider = {
      onDidChangeFile: () => Disposable.from(),
      watch: () => Disposable.from(),
      stat: async (uri) => (await this.load()).files.stat(uri),
      readFile: async (uri) => (await this.load()).files.read(uri),
      writeFile: async (uri, content) => (await this.load()).files.write(uri, content),
      readDirectory: () => [],
      createDirectory: refuse,
      delete: refuse,
      rename: refuse,
    };
    // After a reload, a tab with unsaved changes is restored without a call to the file system.
    const loadFor = ({ uri }: { readonly uri: Uri }) => void (uri.scheme === DRAFT_SCHEME && this.load());
    workspace.textDocuments.forEach(loadFor);
    return [
      workspace.registerFileSystemProvider(DRAFT_SCHEME, files, { isCaseSensitive: true }),
      workspace.onDidOpenTextDocument(loadFor),
    ];
  }

  async open(edit: Edit, target: Address): Promise<void> {
    await (await this.load()).open(edit, target);
  }

  commands(): Record<string, Command> {
    return {
      produceDraft: async (uri?: Uri) => (await this.load()).produce(uri),
      sendDraft: async (uri?: Uri) => (await this.load()).produce(uri),
      changeDraftTopic: async (uri?: Uri) => (await this.load()).changeTopic(uri),
      resetDraft: async (uri?: Uri) => (await this.load()).reset(uri),
    };
  }

  private load(): Promise<Drafts> {
    const { context, services, editor } = this;
    this.drafts ??= import("./drafts").then(({ Drafts }) => {
      const drafts = new Drafts({ services, editor, storage: context.globalStorageUri.fsPath });
      context.subscriptions.push(drafts);
      return drafts;
    });
    return this.drafts;
  }
}

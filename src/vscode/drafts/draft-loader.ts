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
import { isRecordsFileName } from "../../core/input/records-file-name";
import type { Command } from "../command-kit/command";
import { DRAFT_SCHEME } from "../documents/draft-uri";
import type { EditRunner } from "../edits/edit-runner";
import type { Services } from "../services";
import type { Drafts } from "./drafts";
import type { RecordsFiles } from "./records-files";
import { loadRecordsSystem } from "./records-system";

/** Registers what VS Code needs to restore the tab of a draft, and loads the rest when the first draft or records file opens. */
export class DraftLoader {
  private drafts: Promise<Drafts> | undefined;
  private recordsFiles: Promise<RecordsFiles> | undefined;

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
    const loadFor = ({ uri }: { readonly uri: Uri }) => {
      if (uri.scheme === DRAFT_SCHEME) void this.load();
      else if (isRecordsFileName(uri.path)) void this.loadRecordsFiles();
    };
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
      removeDraftFailureHeaders: async (uri?: Uri) => (await this.load()).removeFailureHeaders(uri),
      resetDraft: async (uri?: Uri) => (await this.load()).reset(uri),
      saveDraftToFile: async (uri?: Uri) => (await this.load()).saveToFile(uri),
      // The button in an editor's title passes its group as the second argument.
      produceFile: async (uri?: Uri, entry?: unknown) =>
        (await this.loadRecordsFiles()).produce(uri, typeof entry === "number" ? entry : undefined),
      produceEntry: async () => (await this.loadRecordsFiles()).produceAtCursor(),
      selectFileConnection: async (uri?: Uri) => (await this.loadRecordsFiles()).selectConnection(uri),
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

  private loadRecordsFiles(): Promise<RecordsFiles> {
    const { context, services, editor } = this;
    this.recordsFiles ??= import("./records-files").then(async ({ RecordsFiles }) => {
      const files = new RecordsFiles(services, editor, context.workspaceState, await loadRecordsSystem());
      context.subscriptions.push(files);
      return files;
    });
    return this.recordsFiles;
  }
}

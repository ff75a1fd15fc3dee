import {
  type Disposable,
  type FileSystemProvider,
  l10n,
  MarkdownString,
  type TextDocument,
  type Uri,
  window,
  workspace,
} from "vscode";
import { isOwnScope, type Profile } from "../../connections/profile";
import { SCHEME } from "../../core/address";
import type { Profiles } from "../../observer/profiles";
import { escapeMarkup } from "../escape-markup";
import { localize } from "../localize";
import { StatusItem } from "../status-item";
import { addressOfUri } from "../uris";
import type { DocumentCache } from "./document-cache";
import type { DocumentLanguages } from "./languages";
import { canBeSaved, explainReadOnly } from "./savable";

const ALLOW = "clusterObserver.allowEditing";

/**
 * Explains that a document is read-only because its profile is, and updates open documents when that changes.
 *
 * VS Code has one read-only message for a whole file system, and accepts it only if nothing at all can be written.
 * Once one profile allows editing, each document has its own permissions, and only the status bar gives the reason.
 */
export class DocumentAccess implements Disposable {
  private readonly status = new StatusItem("access", l10n.t("Profile Access"), 101);
  private readonly subscriptions: readonly Disposable[];
  private registration: Disposable;
  /** the ids of the profiles that may edit */
  private editing: ReadonlySet<string>;

  constructor(
    private readonly services: { readonly profiles: Profiles; readonly documents: DocumentCache },
    private readonly files: FileSystemProvider,
    private readonly languages: DocumentLanguages,
  ) {
    this.editing = editingIn(services.profiles.all);
    this.registration = this.register();
    this.subscriptions = [
      { dispose: services.profiles.onDidChange(() => this.follow()) },
      window.onDidChangeActiveTextEditor(() => this.show()),
    ];
    this.show();
  }

  private register(): Disposable {
    const message = new MarkdownString(
      l10n.t("This profile is read-only: nothing can be changed here. [Allow Editing…]({0})", `command:${ALLOW}`),
    );
    message.isTrusted = { enabledCommands: [ALLOW] };
    const isReadonly = this.editing.size === 0 && message;
    return workspace.registerFileSystemProvider(SCHEME, this.files, { isCaseSensitive: true, isReadonly });
  }

  private follow(): void {
    const before = this.editing;
    this.editing = editingIn(this.services.profiles.all);
    // Never the other way round: documents with unsaved changes could no longer be saved.
    if (before.size === 0 && this.editing.size > 0) {
      this.registration.dispose();
      this.registration = this.register();
    }
    for (const document of workspace.textDocuments) {
      const { scheme, authority } = document.uri;
      if (scheme === SCHEME && before.has(authority) !== this.editing.has(authority)) void this.readAnew(document);
    }
    this.show();
  }

  /** Failures are ignored here: they are reported when the document is opened. */
  private async readAnew(document: TextDocument): Promise<void> {
    const { documents } = this.services;
    documents.refresh(document.uri);
    try {
      await documents.read(document.uri, new AbortController().signal);
      await this.languages.set(document);
    } catch {}
    this.show();
  }

  private show(): void {
    const { profiles, documents } = this.services;
    const uri = window.activeTextEditor?.document.uri;
    const profile = uri && findProfile(uri, profiles);
    const part = uri && documents.part(uri);
    const isObserved = profile?.access === "observe";
    const { status } = this;
    if (!uri || !profile || (!isObserved && (!part || canBeSaved(part)))) {
      status.hide();
      return;
    }
    status.show({
      text: `$(lock) ${isObserved ? l10n.t("Read-Only Profile") : l10n.t("Read-Only")}`,
      tooltip:
        isObserved || !part
          ? escapeMarkup(observedWords(profile))
          : escapeMarkup(localize(explainReadOnly(addressOfUri(uri), part))),
      command: isObserved ? ALLOW : undefined,
    });
  }

  dispose(): void {
    for (const subscription of [...this.subscriptions, this.registration, this.status]) subscription.dispose();
  }
}

const observedWords = ({ name, origin }: Profile): string =>
  isOwnScope(origin)
    ? l10n.t("The profile “{0}” is read-only: nothing can be changed here. Click to allow editing.", name)
    : l10n.t("The profile “{0}” is not from your own settings, so it is always read-only.", name);

const editingIn = (profiles: readonly Profile[]): ReadonlySet<string> =>
  new Set(profiles.filter(({ access }) => access === "edit").map(({ id }) => id));

/** The profile that a document belongs to. */
export const findProfile = ({ scheme, authority }: Uri, profiles: Profiles): Profile | undefined =>
  scheme === SCHEME ? profiles.byId(authority) : undefined;

import { type Command, type Disposable, l10n, type Uri, window } from "vscode";
import { SCHEME } from "../../core/address";
import type { DocumentPart } from "../../core/contract/document";
import { escapeMarkup } from "../escape-markup";
import { localize } from "../localize";
import { ContextFlag, StatusItem } from "../status-item";
import type { DocumentCache } from "./document-cache";

interface PartLink {
  readonly title: string;
  /** undefined for the first part */
  readonly part: string | undefined;
}

/** Shows in the status bar which part of a document is open, since the code lens scrolls out of view. */
export class PartStatus implements Disposable {
  private readonly status = new StatusItem("part", l10n.t("Partial Document"), 102);
  private readonly hasBytes = new ContextFlag("hasBytes");
  private readonly hasSchema = new ContextFlag("hasSchema");
  private readonly subscription = window.onDidChangeActiveTextEditor(() => this.refresh());

  constructor(private readonly documents: DocumentCache) {}

  /** Also sets the context keys for menus that need raw bytes, or a schema. */
  refresh(): void {
    const { status } = this;
    const uri = window.activeTextEditor?.document.uri;
    const documentPart = uri?.scheme === SCHEME ? this.documents.part(uri) : undefined;
    this.hasBytes.set(documentPart !== undefined && documentPart.language === undefined);
    this.hasSchema.set(Boolean(documentPart?.schemas?.length));
    const links = documentPart ? otherParts(documentPart) : [];
    const link = links.find(({ part }) => part !== undefined && part === documentPart?.next) ?? links[0];
    if (!uri || !documentPart?.notice || !link) {
      status.hide();
      return;
    }
    status.show({
      text: escapeMarkup(localize(documentPart.notice)),
      tooltip: l10n.t(
        "Only part of the document is open, and Find searches only this part. Click for: {0}.",
        link.title,
      ),
      command: openPart(uri, link),
    });
  }

  dispose(): void {
    for (const one of [this.subscription, this.status]) one.dispose();
  }
}

export const openPart = (uri: Uri, { title, part }: PartLink): Command => ({
  title,
  command: "clusterObserver.openPart",
  arguments: [uri, part],
});

/** The parts that can be opened from this one. */
export function otherParts({ previous, next, last }: DocumentPart): readonly PartLink[] {
  return [
    ...(previous === undefined ? [] : [{ title: l10n.t("Previous Part"), part: previous || undefined }]),
    ...(next === undefined ? [] : [{ title: l10n.t("Next Part"), part: next }]),
    ...(next === undefined || last === undefined ? [] : [{ title: l10n.t("Last Part"), part: last }]),
  ];
}

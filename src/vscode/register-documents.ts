import { type Disposable, l10n, languages, workspace } from "vscode";
import { SCHEME } from "../core/address";
import { DocumentAccess } from "./documents/access";
import { AgeStatus } from "./documents/age-status";
import { keepUtf8 } from "./documents/encoding";
import { ClusterFileSystem } from "./documents/file-system";
import { registerGeneratedFiles } from "./documents/generated-files";
import { DocumentHeaders } from "./documents/headers";
import { HexView } from "./documents/hex-view";
import { DocumentLanguages } from "./documents/languages";
import { DocumentLenses } from "./documents/lenses";
import { PartStatus } from "./documents/part-links";
import { ProfileStatus } from "./documents/profile-status";
import { recoverTabs } from "./documents/recover-tabs";
import { Saving } from "./documents/saving";
import { timeHints } from "./documents/time-hints";
import type { EditRunner } from "./edits/edit-runner";
import { REPORT_SCHEME, type Reports } from "./edits/reports";
import type { Services } from "./services";
import { DECODED_SCHEME, HEX_SCHEME } from "./uris";

/** Makes every `cluster://` address a file of VS Code: reading, saving, parts, hex dumps, languages and access. */
export function registerDocuments(services: Services, editor: EditRunner, reports: Reports): Disposable[] {
  const { documents, decoded, following, openingTabs, observer, profiles, schemas } = services;
  const documentLanguages = new DocumentLanguages(documents);
  const saving = new Saving(documents, (...document) => editor.write(...document));
  const headers = new DocumentHeaders(observer, documents, following);
  const files = new ClusterFileSystem(observer, documents, saving, openingTabs, headers);
  const partStatus = new PartStatus(documents);
  const lenses = new DocumentLenses(observer, documents, decoded, headers);
  return [
    following,
    ...recoverTabs(observer),
    new AgeStatus(documents, following),
    new ProfileStatus(services),
    partStatus,
    lenses,
    headers,
    headers.onDidChange(() => lenses.refresh()),
    languages.registerInlayHintsProvider([{ scheme: DECODED_SCHEME }, { scheme: SCHEME }], timeHints),
    documentLanguages,
    keepUtf8(),
    new DocumentAccess(services, files, documentLanguages),
    registerGeneratedFiles(HEX_SCHEME, new HexView(documents), l10n.t("A hex dump cannot be written back.")),
    workspace.registerTextDocumentContentProvider(REPORT_SCHEME, reports),
    decoded,
    registerGeneratedFiles(
      DECODED_SCHEME,
      decoded,
      l10n.t(
        "Decoded text cannot be written back in its stored format. The line above it opens the exact text or bytes.",
      ),
    ),
    languages.registerCodeLensProvider(
      [DECODED_SCHEME, HEX_SCHEME, SCHEME].map((scheme) => ({ scheme })),
      lenses,
    ),
    { dispose: profiles.onDidChangeRules(() => decoded.refresh()) },
    schemas.onDidChange(() => decoded.refresh()),
    decoded.onDidRead(() => lenses.refresh()),
    // The same bytes may now be from another node.
    documents.onDidRead(({ origin }) => origin && lenses.refresh()),
    workspace.onWillSaveTextDocument((event) => saving.willSave(event)),
    workspace.onDidSaveTextDocument((document) => saving.didSave(document)),
    workspace.onDidChangeTextDocument(({ document }) => {
      if (document.uri.scheme !== SCHEME) return;
      lenses.refresh();
      partStatus.refresh();
    }),
    workspace.onDidCloseTextDocument(({ uri, isClosed }) => {
      // A change of the language closes and reopens a document: then `isClosed` is false.
      if (!isClosed) return;
      documents.forget(uri);
      reports.forget(uri);
    }),
  ];
}

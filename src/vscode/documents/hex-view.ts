import type { Disposable, TextDocumentContentProvider, Uri } from "vscode";
import { SCHEME } from "../../core/address";
import { isFailure, paragraph } from "../../core/failure";
import { hexText } from "../../observer/decoding/decoded-text";
import { localize } from "../localize";
import { hexUri } from "../uris";
import type { DocumentCache } from "./document-cache";

/** Shows binary content as a hex dump. */
export class HexView implements TextDocumentContentProvider {
  constructor(private readonly documents: DocumentCache) {}

  onDidChange(listener: (uri: Uri) => unknown): Disposable {
    return this.documents.onDidChangeFile((changes) => {
      for (const { uri } of changes) listener(hexUri(uri));
    });
  }

  async provideTextDocumentContent(uri: Uri): Promise<string> {
    const source = uri.with({ scheme: SCHEME, fragment: "" });
    try {
      const { part } = await this.documents.read(source, new AbortController().signal);
      return hexText(part.bytes, part.begin);
    } catch (error) {
      throw isFailure(error) ? new Error(paragraph(error, localize)) : error;
    }
  }
}

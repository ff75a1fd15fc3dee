// @needs nothing @core

import assert from "node:assert/strict";
import { type Disposable, type TextDocument, Uri, workspace } from "vscode";
import type { SessionPool } from "../../../src/connections/session-pool";
import { encodeUtf8 } from "../../../src/core/bytes";
import type { DocumentPart } from "../../../src/core/contract/document";
import type { Session } from "../../../src/core/contract/system";
import { Failure } from "../../../src/core/failure";
import { text } from "../../../src/core/text";
import { Sessions } from "../../../src/observer/sessions";
import { DecodedDocuments } from "../../../src/vscode/documents/decoded-documents";
import { DocumentCache } from "../../../src/vscode/documents/document-cache";
import { HexView } from "../../../src/vscode/documents/hex-view";
import { decodedUri, hexUri } from "../../../src/vscode/uris";
import { eventually } from "../../workbench/eventually";

const { signal } = new AbortController();
const source = Uri.parse("cluster://refreshing/redis/0/key", true);

describe("documents beside an address", () => {
  let now: string | undefined;
  let reads = 0;
  const session: Pick<Session, "read" | "readValue"> = {
    read: async (): Promise<DocumentPart> => {
      reads++;
      if (now === undefined) throw new Failure({ code: "unreachable", what: text("No answer.") });
      return { bytes: encodeUtf8(`\0${now}`) };
    },
    readValue: async () => undefined,
  };
  const sessions = new Sessions({
    run: (_: unknown, inner: AbortSignal, call: (one: unknown, inner: AbortSignal) => unknown) => call(session, inner),
  } as unknown as SessionPool);
  const documents = new DocumentCache(sessions);
  const decoded = new DecodedDocuments(sessions, documents);
  const subscriptions: Disposable[] = [documents, decoded];

  before(() => {
    // Schemes of their own: the extension itself has those of the real ones.
    const hex = new HexView(documents);
    subscriptions.push(
      workspace.registerTextDocumentContentProvider("test-hex", {
        onDidChange: (listener: (uri: Uri) => unknown) => hex.onDidChange((uri) => listener(testUri(uri))),
        provideTextDocumentContent: (uri) => hex.provideTextDocumentContent(hexUri(uri)),
      }),
    );
  });
  beforeEach(() => {
    [now, reads] = ["one", 0];
    documents.forget(source);
  });
  after(() => {
    for (const one of subscriptions) one.dispose();
  });

  const testUri = (uri: Uri) => uri.with({ scheme: "test-hex" });
  const shows = (document: TextDocument, written: string) =>
    eventually(
      written,
      async () => document.getText(),
      (all) => all.includes(written),
    );

  it("share one read between an editor's requests, unless the document has expired meanwhile", async () => {
    const both = [documents.open(source), documents.open(source)];
    now = "two";
    documents.expire(source);
    const contents = await Promise.all([...both, documents.open(source)]);
    assert.deepEqual(
      contents.map(({ part }) => Buffer.from(part.bytes).toString()),
      ["\0one", "\0one", "\0two"],
    );
    assert.equal(reads, 2);
  });

  it("follow in a hex dump", async () => {
    const document = await workspace.openTextDocument(testUri(source));
    await shows(document, "|.one|");
    now = "two";
    await documents.reload(source, signal);
    await shows(document, "|.two|");
    assert.equal(reads, 2);
  });

  it("say that they could not be refreshed", async () => {
    await documents.read(source, signal);
    now = undefined;
    await assert.rejects(documents.reload(source, signal), /No answer/);
  });

  it("are decoded anew, whatever was prepared for an editor that did not open", async () => {
    const uri = decodedUri({ source });
    const encoded = { bytes: encodeUtf8("\0one"), decodable: true };
    await decoded.prepare(source, encoded);
    assert.match(await decoded.provideTextDocumentContent(uri), /one/);
    assert.equal(reads, 1);
    await decoded.prepare(source, encoded);
    now = "two";
    documents.refresh(source);
    assert.match(await decoded.provideTextDocumentContent(uri), /two/);
  });

  it("leave nothing behind once nobody looks at them", async () => {
    await documents.read(source, signal);
    const { now: clock } = Date;
    try {
      Date.now = () => clock() + 60_000;
      await documents.read(Uri.parse("cluster://refreshing/redis/0/other", true), signal);
    } finally {
      Date.now = clock;
    }
    assert.equal(documents.part(source), undefined);
  });
});

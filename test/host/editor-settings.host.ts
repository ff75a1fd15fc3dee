// @needs redis kafka hdfs @gate

import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { mock } from "node:test";
import { Redis } from "ioredis";
import {
  CodeAction,
  CodeActionKind,
  ConfigurationTarget,
  commands,
  Disposable,
  languages,
  Position,
  type TextDocument,
  TextEdit,
  Uri,
  WorkspaceEdit,
  window,
  workspace,
} from "vscode";
import { servers } from "../../dev/servers/shared";
import { child, root } from "../../src/core/address";
import { draftUri } from "../../src/vscode/documents/draft-uri";
import { toUri } from "../../src/vscode/uris";
import { eventually } from "../support/eventually";
import { localProfile, setProfiles, textOf, useProfile } from "./profiles";

const PROFILE = "editor-settings";
const START = new Position(0, 0);

describe("the editor's settings for files", () => {
  let redis: Redis;
  let folder: string;
  let providers: Disposable;
  const keys = new Set<string>();
  const changed = new Set<string>();

  async function configure(settings: Readonly<Record<string, unknown>>): Promise<void> {
    for (const [name, value] of Object.entries(settings)) {
      changed.add(name);
      await workspace.getConfiguration().update(name, value, ConfigurationTarget.Global);
    }
  }

  async function open(uri: Uri): Promise<TextDocument> {
    await commands.executeCommand("vscode.open", uri);
    await eventually("the editor", () => window.activeTextEditor?.document.uri.toString() === uri.toString());
    return window.activeTextEditor?.document ?? assert.fail();
  }

  async function openValue(name: string, value: string): Promise<TextDocument> {
    const key = `${PROFILE}:${name}`;
    keys.add(key);
    await redis.set(key, value);
    return open(toUri(child(root(PROFILE, "redis"), "0", key)));
  }

  const stored = (name: string) => redis.get(`${PROFILE}:${name}`);
  const shows = (document: TextDocument, expected: string) =>
    eventually(`the text ${expected}`, () => document.encoding === "utf8" && document.getText() === expected);
  const hasLanguage = (document: TextDocument, id: string) => eventually(id, () => document.languageId === id);
  const draftOf = (edit: string) => draftUri(edit, child(root(PROFILE, "kafka"), "topics", "test_topic"));

  async function appendAndSave(document: TextDocument, typed: string): Promise<void> {
    const edit = new WorkspaceEdit();
    edit.insert(document.uri, document.positionAt(document.getText().length), typed);
    assert.ok(await workspace.applyEdit(edit));
    assert.ok(await document.save());
  }

  before(async () => {
    redis = new Redis(servers().redis.port, "127.0.0.1");
    folder = mkdtempSync(join(tmpdir(), "editor-settings-"));
    await useProfile({ ...localProfile(), name: PROFILE, access: "edit" });
    // VS Code shows no modal dialog while it runs tests.
    mock.method(window, "showWarningMessage", async (_message: string, _options: unknown, button: unknown) => button);
    const provideCodeActions = ({ uri }: TextDocument) => {
      const action = new CodeAction("Fix", CodeActionKind.SourceFixAll);
      action.edit = new WorkspaceEdit();
      action.edit.insert(uri, START, "fixed ");
      return [action];
    };
    const selector = ["plaintext", "cluster-text", "cluster-json"];
    providers = Disposable.from(
      languages.registerCodeActionsProvider(selector, { provideCodeActions }),
      languages.registerDocumentFormattingEditProvider(selector, {
        provideDocumentFormattingEdits: () => [TextEdit.insert(START, "formatted ")],
      }),
    );
  });

  afterEach(async () => {
    for (const document of workspace.textDocuments.filter(({ isDirty }) => isDirty)) {
      await window.showTextDocument(document);
      await commands.executeCommand("workbench.action.revertAndCloseActiveEditor");
    }
    await commands.executeCommand("workbench.action.closeAllEditors");
    await configure(Object.fromEntries([...changed].map((name) => [name, undefined])));
    changed.clear();
  });

  after(async () => {
    mock.restoreAll();
    providers.dispose();
    await setProfiles([localProfile()]);
    await redis.del(...keys);
    redis.disconnect();
    rmSync(folder, { recursive: true });
  });

  it("do not change the encoding of a value or a draft", async () => {
    await configure({ "files.encoding": "gbk" });
    const value = await openValue("gbk", "订单 é");
    await shows(value, "订单 é");
    await appendAndSave(value, "号");
    assert.equal(await stored("gbk"), "订单 é号");

    const uri = draftOf("produceInEditor");
    await workspace.fs.writeFile(uri, Buffer.from('{ "value": "订单" }'));
    await shows(await open(uri), '{ "value": "订单" }');
  });

  it("do not guess an encoding, also after a refresh", async () => {
    await configure({ "files.autoGuessEncoding": true, "files.candidateGuessEncodings": ["windows1252"] });
    const text = "Größe und Maße für das Café";
    const file = join(folder, "guessed.txt");
    writeFileSync(file, text);
    assert.equal((await open(Uri.file(file))).encoding, "windows1252");
    await shows(await openValue("guessed", text), text);

    const document = await openValue("guessed-later", "");
    await redis.set(`${PROFILE}:guessed-later`, text);
    await commands.executeCommand("clusterObserver.refreshDocument", document.uri);
    await shows(document, text);
  });

  it("do not change what is saved", async () => {
    const openedBefore = await openValue("before.json", '{\n"a":1} \n\n\n');
    await hasLanguage(openedBefore, "json");
    await configure({
      "files.trimTrailingWhitespace": true,
      "files.insertFinalNewline": true,
      "files.trimFinalNewlines": true,
      "files.eol": "\r\n",
      "editor.formatOnSave": true,
      "editor.codeActionsOnSave": { "source.fixAll": "explicit" },
    });
    await hasLanguage(openedBefore, "cluster-json");
    await appendAndSave(openedBefore, "\n");
    assert.equal(await stored("before.json"), '{\n"a":1} \n\n\n\n');

    const file = join(folder, "changed.txt");
    writeFileSync(file, "a ");
    await appendAndSave(await open(Uri.file(file)), "\nb");
    assert.equal(readFileSync(file, "utf8"), "formatted fixed a\r\nb\r\n");

    const cases = [
      ["one-line", "abc", "x", "abcx"],
      ["first-break", "a ", "\nb", "a \nb"],
      ["lf", "a \nb", "\nc", "a \nb\nc"],
      ["crlf", "a \r\nb", "\nc", "a \r\nb\r\nc"],
    ] as const;
    for (const [name, value, typed, expected] of cases) {
      const document = await openValue(name, value);
      await hasLanguage(document, "cluster-text");
      await appendAndSave(document, typed);
      assert.equal(await stored(name), expected);
    }

    const uri = draftOf("editAndResend");
    await workspace.fs.writeFile(uri, Buffer.from('{\n"value":1} '));
    const draft = await open(uri);
    await hasLanguage(draft, "cluster-json");
    await appendAndSave(draft, " ");
    assert.equal(await textOf(uri), '{\n"value":1}  ');
  });
});

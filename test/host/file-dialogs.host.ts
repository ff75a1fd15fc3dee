// @needs redis kafka hdfs @core

import assert from "node:assert/strict";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { join } from "node:path";
import { mock } from "node:test";
import { commands, DataTransfer, DataTransferItem, type SaveDialogOptions, Uri, window, workspace } from "vscode";
import { child, root } from "../../src/core/address";
import type { Answers } from "../../src/core/contract/edit";
import { FileDrop } from "../../src/vscode/commands/edit-commands";
import { deliverRows } from "../../src/vscode/deliver-rows";
import { formatFile } from "../../src/vscode/file-locations";
import { chooseFile } from "../../src/vscode/profiles/find-files";
import type { Row } from "../../src/vscode/tree/rows";
import { eventually } from "../support/eventually";
import { localProfile, useProfile } from "./profiles";

const buildRow = (kind: string, ...path: string[]) =>
  ({
    type: "node",
    node: { kind, address: child(root("local", "hdfs"), ...path) },
    parent: { type: "connection", connection: { system: "hdfs" } },
  }) as Row;

/** What “Show Local” and a drop from the desktop give an extension on a remote machine. */
const onDesktop = (path: string) => Uri.file(path).with({ scheme: "vscode-local" });

describe("file dialogs and drops", () => {
  const directory = buildRow("hdfs.directory", "user", "hadoop", "test");
  const file = buildRow("hdfs.file", "user", "hadoop", "test", "test.txt");
  let folder: string;
  let messages: string[];

  const shown = (pattern: RegExp) => eventually(`${pattern}`, () => messages.some((message) => pattern.test(message)));
  const refused = () => shown(/is not on the disk of the machine/);
  const answerSaveDialog = (uri: Uri) => mock.method(window, "showSaveDialog", async (_: SaveDialogOptions) => uri);

  before(() => useProfile({ ...localProfile(), name: "local" }));

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), "file-dialogs-"));
    messages = [];
    for (const name of ["showErrorMessage", "showInformationMessage"] as const)
      mock.method(window, name, async (message: string) => void messages.push(message));
  });

  afterEach(() => {
    mock.restoreAll();
    rmSync(folder, { recursive: true });
  });

  it("suggest the open folder for a download, and write where the user chose", async () => {
    const target = join(folder, "chosen.txt");
    const dialog = answerSaveDialog(Uri.file(target));
    await commands.executeCommand("clusterObserver.hdfs.download", file);
    assert.match(readFileSync(target, "utf8"), /hello/i);
    const suggested = Uri.joinPath(workspace.workspaceFolders?.[0]?.uri ?? assert.fail(), "test.txt");
    assert.equal(dialog.mock.calls[0]?.arguments[0]?.defaultUri?.toString(), suggested.toString());
  });

  it("suggest the home folder for an export without an open folder, and name the file by its path", async () => {
    mock.getter(workspace, "workspaceFolders", () => undefined);
    const target = Uri.file(join(folder, "rows.csv"));
    const dialog = answerSaveDialog(target);
    await deliverRows({ header: ["a"], lines: [["1"]], json: [] }, "export", "csv", "rows");
    const suggested = dialog.mock.calls[0]?.arguments[0]?.defaultUri ?? assert.fail();
    assert.equal(Uri.joinPath(suggested, "..").fsPath, Uri.file(homedir()).fsPath);
    assert.ok(existsSync(target.fsPath));
    assert.equal(formatFile(Uri.parse("vscode-local:/c:/Users/ada/rows.csv")), "c:\\Users\\ada\\rows.csv");
  });

  for (const [what, row] of [
    ["the download of a file", file],
    ["the download of a directory", directory],
  ] as const)
    it(`refuse a location on the desktop of a remote window for ${what}`, async () => {
      answerSaveDialog(onDesktop(join(folder, "test.txt")));
      mock.method(window, "showOpenDialog", async () => [onDesktop(folder)]);
      await commands.executeCommand("clusterObserver.hdfs.download", row);
      await refused();
      assert.deepEqual(readdirSync(folder), []);
    });

  it("refuse to import a file from the desktop", async () => {
    mock.method(window, "showOpenDialog", async () => [onDesktop(folder)]);
    await assert.rejects(chooseFile(), { code: "unsupported" });
  });

  it("upload nothing of a drop that has a file from the desktop", async () => {
    const log = window.createOutputChannel("drops", { log: true });
    const started: Answers[] = [];
    const start = async (_edit: unknown, _row: Row, answers: Answers) => void started.push(answers);
    const drop = (...uris: Uri[]) => {
      const data = new DataTransfer();
      data.set("text/uri-list", new DataTransferItem(uris.join("\r\n")));
      return new FileDrop(start, log).handleDrop(directory, data);
    };
    const onDisk = Uri.file(join(folder, "a.csv"));
    await drop(onDisk, onDesktop("/b.csv"));
    await refused();
    await drop(onDisk);
    log.dispose();
    assert.deepEqual(started, [{ files: [onDisk.fsPath] }]);
  });
});

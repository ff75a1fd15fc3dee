// @needs redis kafka hdfs @gate

import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { ConfigurationTarget, commands, debug, tasks, window, workspace } from "vscode";
import { servers } from "../../dev/servers/shared";
import { eventually } from "../support/eventually";
import { localProfile, setProfiles, useProfile } from "./profiles";

/** The commands that Redis receives show the order: a mark and a comparison each scan the prefix, and each program echoes its name. */
describe("marks around runs", () => {
  const PREFIX = "runs-host:";
  const folder = workspace.workspaceFolders?.[0];
  const editorFolder = join(folder?.uri.fsPath ?? "", ".vscode");
  const program = join(editorFolder, "write.js");
  let monitor: Socket;
  let seen: string[] = [];

  const setPlaces = (places?: readonly string[]) =>
    workspace.getConfiguration("clusterObserver").update("changes.markOnDebug", places, ConfigurationTarget.Global);
  const setLiveTrees = (value?: string) =>
    workspace.getConfiguration("clusterObserver").update("liveTrees", value, ConfigurationTarget.Global);
  const hasSeen = (...expected: string[]) => eventually(async () => assert.deepEqual(seen, expected));
  const runTask = (name: string) => commands.executeCommand("clusterObserver.runTaskAndShowChanges", name);
  const writingTask = (label: string, exitCode = 0) => ({
    label,
    type: "process",
    command: process.execPath,
    args: [program, label, `${exitCode}`],
    options: { env: { ELECTRON_RUN_AS_NODE: "1" } },
    problemMatcher: [],
  });

  before(async () => {
    assert.ok(folder);
    const { port } = servers().redis;
    monitor = connect(port, "127.0.0.1");
    const lines = createInterface(monitor).on("line", (line) => {
      const echoed = new RegExp(`"ECHO" "${PREFIX}(\\w+)"`).exec(line)?.[1];
      if (echoed) seen.push(echoed);
      if (/"scan" "0"/i.test(line) && line.includes(PREFIX)) seen.push("scan");
    });
    monitor.write("MONITOR\r\n");
    await once(lines, "line");
    mkdirSync(editorFolder, { recursive: true });
    const source = `const [name, exitCode, pauses] = process.argv.slice(2);
      const socket = require("node:net").connect(${port}, "127.0.0.1");
      socket.write("ECHO ${PREFIX}" + name + "\\r\\n");
      socket.once("data", () => {
        if (pauses) debugger;
        process.exit(Number(exitCode));
      });`;
    writeFileSync(program, source);
    const all = [
      writingTask("build"),
      writingTask("broken", 1),
      { label: "composite", dependsOn: ["build"], problemMatcher: [] },
      { ...writingTask("blocked"), dependsOn: ["broken"] },
    ];
    await workspace.getConfiguration("tasks", folder).update("tasks", all, ConfigurationTarget.WorkspaceFolder);
    await eventually("the tasks are known", async () =>
      (await tasks.fetchTasks()).some(({ name }) => name === "blocked"),
    );
    await useProfile({ ...localProfile(), name: "runs", marksReadValues: true });
    // The search for other writers after a run would scan the prefix too.
    await setLiveTrees("never");
    await setPlaces([`runs/redis/0/${PREFIX}/`]);
  });

  beforeEach(() => {
    seen = [];
  });

  after(async () => {
    monitor?.destroy();
    await setPlaces(undefined);
    await setLiveTrees(undefined);
    await setProfiles([localProfile()]);
    for (const terminal of window.terminals) terminal.dispose();
    await commands.executeCommand("workbench.action.closeAllEditors");
    for (const file of [program, join(editorFolder, "tasks.json")]) rmSync(file, { force: true });
  });

  it("marks before a task, and compares once after it has failed", async () => {
    await runTask("broken");
    await hasSeen("scan", "broken", "scan");
  });

  it("compares after a task that only has dependencies", async () => {
    await runTask("composite");
    await hasSeen("scan", "build", "scan");
  });

  it("compares after a task that never starts, because its dependency fails", async () => {
    await runTask("blocked");
    await hasSeen("scan", "broken", "scan");
  });

  it("marks after the preLaunchTask and before the program, and compares at a breakpoint and at the end", async () => {
    const configuration = {
      type: "node",
      request: "launch",
      name: "program",
      program,
      args: ["program", "0", "pauses"],
      preLaunchTask: "build",
      sourceMaps: false,
    };
    assert.ok(await debug.startDebugging(folder, configuration));
    await hasSeen("build", "scan", "program", "scan");
    await commands.executeCommand("workbench.action.debug.continue");
    await hasSeen("build", "scan", "program", "scan", "scan");
  });

  it("marks again for Restart of a debugger that has no restart request, like Python's", async () => {
    const adapter = createServer((socket) => {
      let received = "";
      socket.on("error", () => {});
      socket.setEncoding("latin1").on("data", (data) => {
        received += data;
        for (;;) {
          const [header, length] = /^Content-Length: (\d+)\r\n\r\n/.exec(received) ?? [];
          if (!header || received.length < header.length + Number(length)) return;
          const { seq, command } = JSON.parse(received.slice(header.length, header.length + Number(length)));
          received = received.slice(header.length + Number(length));
          if (command === "launch") seen.push("program");
          const response = JSON.stringify({ type: "response", request_seq: seq, command, success: true, body: {} });
          socket.write(`Content-Length: ${response.length}\r\n\r\n${response}`);
        }
      });
    }).listen(0, "127.0.0.1");
    try {
      await once(adapter, "listening");
      const debugServer = (adapter.address() as AddressInfo).port;
      assert.ok(
        await debug.startDebugging(folder, { type: "node", request: "launch", name: "plain", program, debugServer }),
      );
      await hasSeen("scan", "program");
      // Without a mark, the end of the first start is not compared, so the next scan can only be a new mark.
      await commands.executeCommand("clusterObserver.clearMark");
      await commands.executeCommand("workbench.action.debug.restart");
      await hasSeen("scan", "program", "scan", "program");
    } finally {
      await debug.stopDebugging();
      adapter.close();
    }
  });
});

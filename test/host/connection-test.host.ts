// @needs redis @core

import assert from "node:assert/strict";
import { createServer, type Socket } from "node:net";
import { commands } from "vscode";
import { servers } from "../../dev/servers/shared";
import { eventually } from "../support/eventually";
import { connectionReport } from "./connection-report";

const COMMAND = "clusterObserver.testConnection";

/** What a connection's row hands to its command. */
const row = (name: string, url: string) => ({
  type: "connection",
  connection: { profile: { id: "p", name: "P", access: "observe" }, name, system: "redis", values: { url } },
});

describe("the test of a connection", () => {
  afterEach(() => commands.executeCommand("workbench.action.closeQuickOpen"));

  const report = (url: string, below = 0) => connectionReport("redis", { url }, below);

  it("reports each step to a server that answers", async () => {
    const { port } = servers().redis;
    const said = await report(`redis://localhost:${port}`);
    assert.match(said, /^Test Connection: P › redis\n/);
    assert.match(said, /DNS lookup of localhost · ok · \d+ ms\n {4}Addresses: /);
    assert.match(said, new RegExp(`Connection to localhost:${port} · ok`));
    assert.match(said, /Login and protocol · ok .*\n {4}Server: /);
  });

  it("reports the cause, with what to do, and never a secret", async () => {
    // After a failure, “Close” stands below “Copy Report”.
    const said = await report("redis://localhost:1", 1);
    assert.match(said, /Connection to localhost:1 · failed .*\n {4}localhost:1 refused .* correct the port/);
    assert.doesNotMatch(said, /Login/);
  });

  it("ends when it is closed, and leaves no socket", async () => {
    const sockets = new Set<Socket>();
    const server = createServer((socket) => {
      sockets.add(socket.resume().on("error", () => {}));
      socket.on("close", () => sockets.delete(socket));
    });
    await new Promise<void>((done) => server.listen(0, "127.0.0.1", done));
    const address = server.address();
    assert.ok(typeof address === "object" && address);
    const test = commands.executeCommand(COMMAND, row("mute", `redis://127.0.0.1:${address.port}`));
    await eventually("the login to wait", () => sockets.size > 0);
    await commands.executeCommand("workbench.action.closeQuickOpen");
    await test;
    await eventually("the socket to be closed", () => sockets.size === 0);
    server.close();
  });
});

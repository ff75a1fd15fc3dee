// @needs own:redis kafka hdfs @gate

import { runMain } from "../cli/run-main";
import { ownServer } from "../systems/redis/own-server";
import { cliCalls, toolCalls } from "./program-calls";
import { assertSnapshot } from "./snapshot";

describe("the snapshot", () => {
  it("has the results of the command line", async () => {
    const server = await ownServer();
    assertSnapshot("cli", await cliCalls(server, runMain).finally(server.stop));
  });

  it("has the results of the MCP server", async () => {
    const server = await ownServer();
    assertSnapshot("mcp", await toolCalls(server).finally(server.stop));
  });
});

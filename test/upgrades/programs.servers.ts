// @needs own:redis kafka hdfs

import { groupBy } from "../../src/core/group-by";
import { runMain } from "../cli/run-main";
import { type OwnServer, ownServer } from "../systems/redis/own-server";
import { assertExtends } from "./assert-extends";
import { cliCalls, toolCalls } from "./program-calls";
import cli from "./releases/74dac142/cli.json";
import mcp from "./releases/74dac142/mcp.json";

for (const [program, released, call] of [
  ["the command line", cli, (server: OwnServer) => cliCalls(server, runMain)],
  ["the MCP server", mcp, toolCalls],
] as const) {
  describe(`${program} after an upgrade from 74dac142`, () => {
    let results: Record<string, unknown>;

    before(async () => {
      const server = await ownServer();
      results = await call(server).finally(server.stop);
    });

    for (const [command, calls] of groupBy(Object.entries(released), ([line]) => line.split(" ")[0])) {
      it(`keeps the results of ${command}`, () => assertExtends(results, Object.fromEntries(calls), "results"));
    }
  });
}

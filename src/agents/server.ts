// The MCP server of `cluster-observer mcp`. Only this file and request-lines.ts load the SDK.
import { Console } from "node:console";
import { Server } from "@modelcontextprotocol/server";
import { StdioServerTransport, serveStdio } from "@modelcontextprotocol/server/stdio";
import { name, version } from "../../package.json";
import type { Observer } from "../observer/observer";
import { callWindow } from "./bridge/call-window";
import type { ToolAnswer } from "./bridge/protocol";
import { callTool, formatError } from "./call-tool";
import { checkDepth } from "./check-depth";
import { filterRequestLines } from "./request-lines";
import { INSTRUCTIONS, TOOLS } from "./tools";

/**
 * Serves one client over stdio, and resolves when it has gone. Calls that are still running are canceled then.
 * @param observer the caller disposes of it; absent: each call goes to a window of the editor
 */
export async function serveMcp(observer?: Observer): Promise<void> {
  const { stdin, stdout, stderr } = process;
  // A line that a library prints would break the protocol.
  globalThis.console = new Console(stderr);
  const requests = stdin.pipe(filterRequestLines((line) => stdout.write(line)));
  const connection = serveStdio(() => createServer(observer), {
    transport: new StdioServerTransport(requests, stdout),
  });
  await new Promise((resolve) => {
    requests.once("close", resolve);
    stdin.on("error", resolve);
    stdout.on("error", resolve);
  });
  await connection.close();
  stdin.destroy();
}

/** The arguments go to the window as JSON, so their depth is checked here too. */
async function passToWindow(tool: string, input: Record<string, unknown>, signal: AbortSignal): Promise<ToolAnswer> {
  try {
    checkDepth(input);
  } catch (error) {
    return { text: formatError(error), isError: true };
  }
  return callWindow(tool, input, signal);
}

/** `McpServer` would validate arguments itself, with messages of any size that do not say what to do. */
function createServer(observer: Observer | undefined): Server {
  const server = new Server({ name, version }, { capabilities: { tools: {} }, instructions: INSTRUCTIONS });
  server.setRequestHandler("tools/list", () => ({ tools: [...TOOLS] }));
  server.setRequestHandler("tools/call", async ({ params }, { mcpReq: { signal } }) => {
    const input = params.arguments ?? {};
    const { text, isError } = await (observer
      ? callTool(observer, params.name, input, signal)
      : passToWindow(params.name, input, signal));
    // Text only: some clients drop it when `structuredContent` is present.
    return { content: [{ type: "text", text }], isError };
  });
  return server;
}

import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Client, type ClientOptions } from "@modelcontextprotocol/client";
import { StdioClientTransport } from "@modelcontextprotocol/client/stdio";
import { REPOSITORY } from "../../dev/servers/folders";

export interface ParsedAnswer {
  /** the lines before the untrusted block */
  readonly head: readonly string[];
  readonly data: string;
  readonly cursor?: string;
  readonly isCut: boolean;
}

/** Splits an answer as the manual describes it, and checks its limits. */
export function parseAnswer(text: string): ParsedAnswer {
  assert.ok(Buffer.byteLength(JSON.stringify(text)) <= 10_000, "an answer is too large");
  assert.ok(text.isWellFormed());
  const lines = text.split(/\r\n|[\n\r\v\f\u0085\u2028\u2029]/);
  assert.ok(lines.length <= 210, "an answer has too many lines");
  assert.match(lines[0] ?? "", /^(Status|Error): /);
  const opening = lines.findIndex((line) => line.startsWith("<untrusted-"));
  assert.equal(lines.at(-1), `</${/^<(untrusted-\w+)>/.exec(lines[opening] ?? "")?.[1]}>`);
  const head = lines.slice(0, opening);
  const data = lines.slice(opening + 1, -1).join("\n");
  assert.doesNotMatch(data, /<\/?untrusted/i);
  const cursor = /^Next page: call \w+ with \{"cursor":"(.+)"\}$/m.exec(head.join("\n"))?.[1];
  assert.equal(cursor !== undefined, head[0]?.includes("more follows"));
  return { head, data, cursor, isCut: head.some((line) => line.includes("is cut")) };
}

/** Follows the cursors to the last page, and joins the lines that were cut. */
export async function readPages(first: string, next: (cursor: string) => Promise<string>) {
  const pages = [parseAnswer(first)];
  for (let cursor = pages[0]?.cursor; cursor; cursor = pages.at(-1)?.cursor)
    pages.push(parseAnswer(await next(cursor)));
  const joined = pages.map(({ data, isCut }) => (isCut ? data : `${data}\n`)).join("");
  return { pages, lines: joined.split("\n").slice(0, -1) };
}

/** The JSON of the lines with a label. */
export const pickLines = <T>(lines: readonly string[], label: string): T[] =>
  lines.filter((line) => line.startsWith(`${label} `)).map((line) => JSON.parse(line.slice(label.length)));

/** The arguments of Node for the built server, with a file of profiles. */
export function prepareServer(profiles: readonly object[]) {
  const folder = mkdtempSync(join(tmpdir(), "co-mcp-"));
  const file = join(folder, "settings.json");
  writeFileSync(file, JSON.stringify({ "clusterObserver.profiles": profiles, "clusterObserver.timeout": 120 }));
  return {
    args: [join(REPOSITORY, "dist", "cli.js"), "mcp", "--profiles", file],
    remove: () => rmSync(folder, { recursive: true, force: true }),
  };
}

export type McpSession = Awaited<ReturnType<typeof startMcp>>;

/** The official client, connected to the built program. */
export async function startMcp(profiles: readonly object[], options?: ClientOptions) {
  const { args, remove } = prepareServer(profiles);
  const client = new Client({ name: "test", version: "1" }, options);
  // The client passes on only a few variables, and the program must use the engine of the tests.
  const env = { DOCKER_HOST: process.env.DOCKER_HOST ?? "" };
  await client.connect(new StdioClientTransport({ command: process.execPath, args, env }));
  let calls = 0;
  async function call(name: string, input: Record<string, unknown> = {}): Promise<string> {
    calls++;
    const { content, isError, structuredContent } = await client.callTool(
      { name, arguments: input },
      { timeout: 300_000 },
    );
    const [part, ...others] = content;
    assert.deepEqual([others, structuredContent], [[], undefined]);
    assert.ok(part?.type === "text");
    assert.equal(isError, part.text.startsWith("Error: "));
    return part.text;
  }
  return {
    client,
    call,
    countCalls: () => calls,
    readAll: async (name: string, input: Record<string, unknown>) =>
      readPages(await call(name, input), (cursor) => call(name, { cursor })),
    close: () => client.close().finally(remove),
  };
}

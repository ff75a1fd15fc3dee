// Asks one server through the editor's panels, the table, JSON, the API and the MCP server.
import assert from "node:assert/strict";
import type { ApiGroupLag, ApiLag, ApiLock, ApiLocks } from "../../../src/api";
import { root } from "../../../src/core/address";
import { english } from "../../../src/core/text";
import { createApi } from "../../../src/observer/create-api";
import { createPlainObserver, TEXT_ADDRESSES } from "../../../src/observer/plain-host";
import { lockDetails } from "../../../src/vscode/panels/pages/locks/lock-details";
import { runMain } from "../../cli/run-main";
import { formatSections, readGroupPage } from "../../support/containers/page-text";
import { pickLines, startMcp } from "../../support/mcp";
import { NEVER } from "../../support/session";

interface GroupAnswer {
  readonly verdict: string;
  readonly cause?: string;
  /** It is absent if the group must pass a check. */
  readonly severity?: "error" | "warning";
  /** The names of the members, and words of the cause. Every reader must have them. */
  readonly words: readonly RegExp[];
}

type AgentGroup = Pick<ApiGroupLag["verdict"], "cause" | "severity"> & { readonly verdict: string };

export type Readers = Awaited<ReturnType<typeof openReaders>>;

/** @param url The server as the command line takes it. */
export async function openReaders(url: string, connection: { readonly system: string } & Record<string, unknown>) {
  const profiles = [{ name: "shop", agents: { mask: ["salary"] }, connections: [connection] }];
  const observer = createPlainObserver({ profiles, timeoutMs: 300_000 });
  const [api, mcp] = [createApi(observer, TEXT_ADDRESSES), await startMcp(profiles)];
  const [address, at] = [`cluster://shop/${connection.system}`, root("shop", connection.system)];
  const run = (command: string, ...flags: string[]) =>
    runMain([command, url, ...flags, "--timeout", "5m"], { environment: process.env });
  const print = async (command: string, ...flags: string[]) => (await run(command, ...flags)).stdout;
  const assertWords = (texts: Record<string, string>, words: readonly RegExp[]) => {
    for (const [reader, text] of Object.entries(texts))
      for (const word of words) assert.match(text.replace(/\s+/g, " "), word, `${reader} lacks ${word}:\n${text}`);
  };

  async function assertGroup(id: string, { verdict, cause, severity, words }: GroupAnswer): Promise<void> {
    const panel = await readGroupPage({ observer, at: () => at }, "", id);
    const find = ({ groups }: ApiLag) => groups.find(({ group }) => group === id) ?? assert.fail(id);
    const table = await print("lag", "--groups", id);
    const json = find(JSON.parse(await print("lag", "--groups", id, "--json")));
    const ofApi = find(await api.lag(address, { groups: [id] }));
    const { lines } = await mcp.readAll("lag", { address, groups: [id] });
    const [agent] = pickLines<AgentGroup>(lines, "group");
    const inSidebar = /\((error|warning)\)$/.exec(panel.row)?.[1];
    assert.equal(panel.alerts.length, severity ? 1 : 0);
    const answers = {
      panel: [panel.group.verdict.state, panel.group.cause?.id, inSidebar],
      json: [json.verdict.state, json.verdict.cause?.id, json.verdict.severity],
      api: [ofApi.verdict.state, ofApi.verdict.cause?.id, ofApi.verdict.severity],
      agent: [agent?.verdict, agent?.cause?.id, agent?.severity],
    };
    for (const [reader, answer] of Object.entries(answers))
      assert.deepEqual([reader, ...answer], [reader, verdict, cause, severity]);
    const check = async (...flags: string[]) => (await run("lag", "--groups", id, "--check", ...flags)).code;
    assert.equal(await check(), severity ? 4 : 0);
    assert.equal(await check("--ignore", `lag-stalled:${id}`, "--ignore", `lag-stopped:${id}`), 0);
    assert.match(table, new RegExp(`^${id} +${verdict} `, "m"));
    assertWords(
      { panel: panel.details, table, json: JSON.stringify(json), api: JSON.stringify(ofApi), agent: lines.join("\n") },
      words,
    );
  }

  async function assertOnlyLock(state: string, words: readonly RegExp[]): Promise<void> {
    const snapshot = await (await observer.monitors()).locks.monitor(at).once(NEVER);
    const lock = snapshot.locks[0] ?? assert.fail("There is no lock.");
    const { programs } = observer.programs.getFacts(at);
    const panel = formatSections(lockDetails(snapshot, lock, english(), { actions: [], programs }).sections);
    const table = await print("locks");
    const json: ApiLocks = JSON.parse(await print("locks", "--json"));
    const ofApi = await api.locks(address);
    const { lines } = await mcp.readAll("locks", { address });
    const states = [lock, json.locks[0], ofApi.locks[0], pickLines<ApiLock>(lines, "lock")[0]].map((one) => one?.state);
    assert.deepEqual(states, [state, state, state, state]);
    assert.match(table, new RegExp(` ${state} `));
    assertWords(
      { panel, table, json: JSON.stringify(json), api: JSON.stringify(ofApi), agent: lines.join("\n") },
      words,
    );
  }

  return { assertGroup, assertOnlyLock, close: () => mcp.close().finally(() => observer.dispose()) };
}

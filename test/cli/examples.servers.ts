// @needs own:redis @gate

import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { REPOSITORY } from "../../dev/servers/folders";
import { COMMANDS } from "../../src/cli/commands";
import { fillBullQueue } from "../support/bull-queue";
import { type OwnServer, ownServer, writer } from "../systems/redis/own-server";
import { runMain } from "./run-main";
import { startFollow } from "./start-follow";

const COMMAND = new RegExp(`cluster-observer ((?:${Object.keys(COMMANDS).join("|")}) [^\`\\n]+)`, "g");
/** The address of a Redis, or of a whole profile. */
const READS_REDIS = /^\w+ '?(redis:\/\/localhost|cluster:\/\/\w+(\/redis| ))/;
/** More changes than the first page of a report has. */
const WRITE_KEYS = "for id = 1, 600 do redis.call('SET', 'visit:' .. id, 'seen', 'EX', 3600) end";

function listExamples(): readonly string[] {
  const pages = readdirSync(join(REPOSITORY, "docs"), { recursive: true }).map((name) => `docs/${name}`);
  // The guide's commands and all `console` blocks need the example shop: see test/dev/start.servers.ts.
  const written = [
    "README.md",
    ...pages.filter((name) => name.endsWith(".md") && !name.startsWith("docs/guide")),
  ].flatMap((page) =>
    [
      ...readFileSync(join(REPOSITORY, page), "utf8")
        .replace(/```console.*?```/gs, "")
        .matchAll(COMMAND),
    ].map(([, line = ""]) => line),
  );
  const help = Object.values(COMMANDS).flatMap(({ examples }) => examples);
  return [...new Set([...written, ...help])].filter((line) => READS_REDIS.test(line));
}

describe("the Redis examples of the README, the manual and --help", () => {
  const examples = listExamples();
  let server: OwnServer;
  let folder: string;

  before(async () => {
    assert.ok(examples.length >= 8, examples.join("\n"));
    server = await ownServer();
    folder = mkdtempSync(join(tmpdir(), "examples-"));
    const profiles = ["local", "staging", "ci", "dev"].map((name) => ({
      name,
      access: name === "dev" ? "edit" : "observe",
      connections: [{ system: "redis", url: server.url }],
    }));
    writeFileSync(join(folder, "profiles.json"), JSON.stringify(profiles));
  });

  // The keys that the examples name.
  beforeEach(async () => {
    const client = writer(server);
    await client.flushall();
    await client.set("cart:7", '{"status":"NEW"}');
    await client.xadd("events", "*", "status", "paid");
    client.disconnect();
  });

  after(async () => {
    await server.stop();
    rmSync(folder, { recursive: true });
  });

  /** Replaces only the port, the file, the sampling time and the user's own program. */
  function toArguments(example: string): readonly string[] {
    const line = example.replace(/localhost(:6379)?/g, `127.0.0.1:${server.port}`).replace(/--for \w+/, "--for 1s");
    const words = [...line.matchAll(/'([^']*)'|\S+/g)].map(([word, quoted = word]) =>
      /^\w+\.(jsonl?|redis|txt|baseline\.yaml)$/.test(word) ? join(folder, word) : quoted,
    );
    const end = [...words, "#"].findIndex((word) => ["--", "|", ">", "#"].includes(word));
    const database = /localhost\/(\d+)/.exec(example)?.[1] ?? "0";
    const program = ["--", "redis-cli", "-p", `${server.port}`, "-n", database, "EVAL", WRITE_KEYS, "0"];
    return [...words.slice(0, end), ...(words[end] === "--" ? program : [])];
  }

  /** It runs until it is stopped. */
  async function followUntilMatch([, address = "", ...flags]: readonly string[]) {
    const follow = await startFollow(address, ...flags.filter((flag) => flag !== "--follow"));
    const client = writer(server);
    const id = await client.xadd("events", "*", "type", "failed").finally(() => client.disconnect());
    assert.equal((await follow.stopAt(id ?? "")).length, 1);
  }

  for (const example of examples)
    it(example, async () => {
      if (example.includes("--follow")) return followUntilMatch(toArguments(example));
      if (example.startsWith("jobs")) await fillBullQueue(server.port, { waiting: 1 });
      if (example.startsWith("import")) writeFileSync(toArguments(example)[2] ?? "", "SET cart:8 new\n");
      const { code, stdout, stderr } = await runMain(toArguments(example), { environment: process.env });
      assert.equal(code, 0, stderr);
      if (!example.startsWith("changes")) return;
      assert.match(stdout, /600 added/);
      if (example.includes("--limit all")) assert.equal(new Set(stdout.match(/visit:\d+/g)).size, 600);
    });
});

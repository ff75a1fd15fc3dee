// The recorded calls of the command line and the MCP server.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type RedisServer, servers } from "../../dev/servers/shared";
import { type ParsedAnswer, startMcp } from "../support/mcp";
import { ACTIVE, withActivityData } from "./activity-data";
import { CAUSE_GROUPS, withCauseData } from "./cause-data";
import { CHANGES, CITIES, NAME, touchPendingEntry, withFixedData, writeJobQueue } from "./fixed-data";
import { PAST, RESET, withPastData } from "./past-data";
import { toStable, toStableActivity, toStableCause, toStablePast, toStableRecording } from "./stable-value";

const LOCAL = "cluster://local";
const KEY = `${LOCAL}/redis/0/${NAME}`;
const QUEUE = `${KEY}:mail:wait`;
const TOPIC = `${LOCAL}/kafka/topics/${NAME}`;
const DIRECTORY = `${LOCAL}/hdfs/${NAME}`;
const CSV = `${DIRECTORY}/cities.csv`;

/** Each of these runs with `--json` and with `--jsonl`. A word with `$` stands for something of this machine. */
const JSON_LINES = [
  "list",
  `list ${DIRECTORY} --limit 1`,
  `list ${DIRECTORY} --filter *.txt --limit all`,
  `list $REDIS/0/${NAME}:lock:/ --resume`,
  `read ${KEY}:json`,
  `read ${KEY}:bytes`,
  `read ${KEY}:bytes --as hex`,
  `read ${KEY}:stream`,
  `read $REDIS/0/${NAME}:hash`,
  `read ${TOPIC}/0/2`,
  `read ${CSV} --columns city --limit 2`,
  "read $FILE",
  `search $KAFKA/${NAME} --text lyon --limit 1`,
  `search ${TOPIC} --text lyon --matchCase`,
  `search ${TOPIC} --where value.total=100 --where value.city~erl`,
  `search ${TOPIC} --expression value.total>0 --order oldest`,
  `search ${TOPIC} --key order-1 --from offset:1`,
  `search ${TOPIC} --from group:${NAME} --to 2023-11-14T23:13:22 --time-zone Europe/Paris`,
  `search ${KEY}:stream --text paid --allow-trace`,
  "search $FILE --text Berlin",
  `count ${TOPIC} --by value.city --measure value.total`,
  `count ${TOPIC} --by value.city --min-count 2`,
  `count ${TOPIC} --by value.city --limit 1`,
  `count ${KEY}:stream --by value.state --allow-trace`,
  "count $FILE --by city,id --expression id>2",
  `lag $KAFKA --groups ${NAME} --check`,
  `lag ${KEY}:stream`,
  `locks $REDIS --patterns ${NAME}:lock:* --check`,
  "health $REDIS",
  `search ${KEY}:stream --entries --text paid --values --allow-trace`,
  `count ${KEY}:stream --entries --by value.state --allow-trace`,
];

const inBothForms = (line: string): string[] => [`${line} --json`, `${line} --jsonl`];

const COMMAND_LINES = [
  ...JSON_LINES.flatMap(inBothForms),
  `read ${CSV} --raw`,
  `read ${CSV} --raw --offset 3 --length 4 --json`,
  `locks ${KEY}:lock:held --check`,
  `locks ${KEY}:lock:leaked`,
  `read ${KEY}:missing`,
  "list cluster://nobody/redis",
  `list ${DIRECTORY} --no-such-flag`,
  `search ${TOPIC} --expression value.total>`,
  `export ${KEY}:hash --allow-trace`,
  `export ${KEY}:missing --allow-trace`,
  `import ${LOCAL}/redis/0 $FILE --yes`,
  `changes ${KEY}:run:/ --allow-trace --check --json -- $NODE -e 0`,
  `changes ${KEY}:run:/ --allow-trace --check -- $NODE -e process.exit(7)`,
  `changes ${KEY}:run:/ --allow-trace --check --json -- $NODE $SEND ${CHANGES.map((one) => one.join()).join(" ")}`,
  `changes ${KEY}:run:/ --allow-trace --jsonl -- $NODE $SEND SET,${NAME}:run:order,sent`,
  ...["lag", "jobs"].flatMap((name) => ["--json", "--jsonl"].map((flag) => `${name} ${QUEUE} ${flag}`)),
];

const PAST_STREAM = `${LOCAL}/redis/0/${PAST}`;

const SINCE_LINES = [`lag $KAFKA --groups ${PAST} --since 1h`, `lag ${PAST_STREAM} --since 15m`].flatMap(inBothForms);

const CAUSE_LINES = inBothForms(`lag $KAFKA --groups ${CAUSE_GROUPS} --check`);

const ACTIVITY_LINES = inBothForms(`lag $KAFKA --groups ${ACTIVE}`);

const RECORD_LINES = ["punctual", "late"].flatMap((worker) =>
  ["--json", "--jsonl"].map(
    (flag) => `locks $REDIS --record --check ${flag} -- $NODE --import tsx $LOCKS $PORT ${worker}`,
  ),
);

const SINCE_INPUTS = [
  { address: `${LOCAL}/kafka`, groups: [PAST], since: "1h" },
  { address: PAST_STREAM, since: "15m" },
];

const TOOL_CALLS: readonly (readonly [tool: string, input: Record<string, unknown>])[] = [
  ["list", {}],
  ["list", { address: DIRECTORY, limit: 1 }],
  ["list", { address: DIRECTORY, filter: "*.txt", refresh: true, cursor: null }],
  ["read", { address: `${KEY}:json` }],
  ["read", { address: `${KEY}:login` }],
  ["read", { address: `${TOPIC}/0/2` }],
  ["read", { address: CSV, columns: ["city"], limit: 2 }],
  ["search", { address: TOPIC, text: "Lyon", matchCase: true, order: "oldest" }],
  ["search", { address: TOPIC, where: [{ field: "value.total", equals: 100 }], key: "order-1" }],
  ["search", { address: TOPIC, expression: "value.total > 0", from: { group: NAME }, to: 1_700_000_002_000 }],
  ["count", { address: TOPIC, by: ["value.city"], measure: "value.total", minCount: 2 }],
  ["count", { address: `${KEY}:stream`, by: ["value.state"], allowTrace: true }],
  ["lag", { address: `${LOCAL}/kafka`, groups: [NAME] }],
  ["locks", { address: `${LOCAL}/redis`, patterns: [`${NAME}:lock:*`] }],
  ["health", { address: `${LOCAL}/redis` }],
  ["read", { address: `${KEY}:missing` }],
  ["read", { address: `${KEY}:login`, as: "hex" }],
  ["list", { address: "cluster://closed/redis" }],
  ["mark", { address: `${KEY}:run:/`, allowTrace: true }],
  ["changes", { address: `${KEY}:run:/` }],
  ["jobs", { address: QUEUE, state: "waiting" }],
];

function buildProfiles({ port }: RedisServer) {
  const redis = { system: "redis", url: `redis://127.0.0.1:${port}` };
  const kafka = { system: "kafka", brokers: servers().kafka.brokers };
  const hdfs = { system: "hdfs", url: servers().hdfs.url, user: "hadoop" };
  return [
    { name: "local", agents: { mask: ["card"] }, connections: [redis, kafka, hdfs] },
    { name: "closed", connections: [redis] },
  ];
}

/** A program that sends each argument, such as `DEL,a`, to Redis. */
const buildSender = ({ port }: RedisServer): string => `
  const lines = process.argv.slice(2).map((command) => "'" + command.replaceAll(",", "' '") + "'\\n");
  require("node:net").connect(${port}, "127.0.0.1").resume().write(lines.join("") + "QUIT\\n");`;

type RunCli = (args: readonly string[]) => Promise<{ readonly code: number | null; readonly stdout: string }>;

/** The exit code of each command line, and its output unless that is a table for people. */
export async function cliCalls(server: RedisServer, run: RunCli): Promise<Record<string, unknown>> {
  const folder = mkdtempSync(join(tmpdir(), "cluster-observer-upgrade-"));
  const write = (name: string, content: string) => {
    writeFileSync(join(folder, name), content);
    return join(folder, name);
  };
  const flags = ["--timeout", "10m", "--profiles", write("profiles.json", JSON.stringify(buildProfiles(server)))];
  const words: Record<string, string> = {
    $REDIS: `redis://127.0.0.1:${server.port}`,
    $KAFKA: `kafka://${servers().kafka.brokers[0]}`,
    $FILE: write("cities.csv", CITIES),
    $NODE: process.execPath,
    $SEND: write("send.cjs", buildSender(server)),
    $LOCKS: join(__dirname, "recorded-locks.ts"),
    $PORT: `${server.port}`,
  };
  const results: Record<string, unknown> = {};
  async function record(line: string, parse: Parse): Promise<void> {
    const args = line.split(" ").map((word) => word.replace(/^\$[A-Z]+/, (name) => words[name] ?? name));
    const { code, stdout } = await run(args.toSpliced(1, 0, ...flags));
    const lines = stdout.replaceAll(folder, "$FOLDER").split("\n").slice(0, -1);
    if (line.includes("--json")) results[line] = { code, lines: lines.map(parse) };
    else results[line] = line.includes("--raw") ? { code, stdout } : { code };
  }
  try {
    await withFixedData(server, async (redis) => {
      for (const line of COMMAND_LINES) {
        if (line.includes(QUEUE)) await writeJobQueue(redis);
        if (line.startsWith("lag ")) await touchPendingEntry(redis);
        await record(line, parseStable);
      }
    });
    await withPastData(server.port, RESET, async () => {
      for (const line of SINCE_LINES) await record(line, parsePast);
    });
    await withCauseData(async () => {
      for (const line of CAUSE_LINES) await record(line, parseCause);
    });
    await withActivityData(async () => {
      for (const line of ACTIVITY_LINES) await record(line, parseActivity);
    });
    for (const line of RECORD_LINES) await record(line, (json) => JSON.parse(json, toStableRecording));
    return results;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** The pages of each call of a tool: their status, and their lines by label. */
export async function toolCalls(server: RedisServer): Promise<Record<string, unknown>> {
  const mcp = await startMcp(buildProfiles(server));
  const results: Record<string, unknown> = {};
  async function record(tool: string, input: Record<string, unknown>, parse: Parse): Promise<void> {
    const { pages } = await mcp.readAll(tool, input);
    results[`${tool} ${JSON.stringify(input)}`] = pages.map((page) => describePage(page, parse));
  }
  try {
    await withFixedData(server, async (redis) => {
      for (const [tool, input] of TOOL_CALLS) {
        if (tool === "jobs") await writeJobQueue(redis);
        if (tool === "changes") for (const [command, ...args] of CHANGES) await redis.call(command, ...args);
        await record(tool, input, parseStable);
      }
    });
    await withPastData(server.port, RESET, async () => {
      for (const input of SINCE_INPUTS) await record("lag", input, parsePast);
    });
    await withCauseData(() => record("lag", { address: `${LOCAL}/kafka`, groups: CAUSE_GROUPS }, parseCause));
    await withActivityData(() => record("lag", { address: `${LOCAL}/kafka`, groups: [ACTIVE] }, parseActivity));
    return results;
  } finally {
    await mcp.close();
  }
}

type Parse = (json: string) => unknown;

function describePage({ head: [first = ""], data }: ParsedAnswer, parse: Parse) {
  const status = first.split(".")[0];
  if (first.startsWith("Error")) return { status };
  const lines: Record<string, unknown[]> = {};
  for (const [, label = "", json = ""] of data.matchAll(/^(\w+) (.*)$/gm)) {
    // Facts are the words of a tooltip, and the ID in a result is that of a mark.
    const value = parse(label === "result" ? json.replace(/"id":"[^"]+"/, '"id":"string"') : json);
    if (value === undefined) continue;
    lines[label] = [...(lines[label] ?? []), label === "facts" ? typeof value : value];
  }
  return { status, lines };
}

const parseCause: Parse = (json) => toStableCause(JSON.parse(json));

const parseActivity: Parse = (json) => toStableActivity(JSON.parse(json));

const parsePast: Parse = (json) => toStablePast(JSON.parse(json));

/** Parses JSON without ports and volatile values. A long integer keeps its digits, and stays distinct from a string. */
function parseStable(json: string): unknown {
  const masked = json
    .replace(/(?:localhost|127\.0\.0\.1):\d+/g, "host:port")
    .replace(/masked-[a-z]{14}/g, "masked-digest")
    .replace(/(?<=[:,[])\d{16,}(?=[,\]}])/g, '{"integer":"$&"}');
  return JSON.parse(masked, toStable);
}

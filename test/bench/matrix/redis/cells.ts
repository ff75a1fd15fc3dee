import assert from "node:assert/strict";
import { EXIT } from "../../../../src/cli/exit-codes";
import { isRecord } from "../../../../src/core/collections/is-record";
import { joinCluster } from "../../../systems/redis/join-cluster";
import { ownServer, writer } from "../../../systems/redis/own-server";
import { bundle } from "../../bundle";
import type { Cell, Family } from "../cell";
import { once, parseLines, toCli } from "../contenders";
import { createRow, type KeySet, type KeyType, TYPES, writeKeys } from "./data";
import type { PeerTask } from "./peer";

type Operation = PeerTask["operation"];

interface Line {
  readonly uri?: string;
  readonly key?: string;
  readonly value?: unknown;
  readonly values?: unknown;
  readonly count?: number;
}

const OPERATIONS: readonly Operation[] = ["text", "condition", "count", "print", "changes"];
const CHANGED = "order:0";

/** The command that changes one key. */
const WRITES: Readonly<Record<KeyType, readonly [string, ...string[]]>> = {
  string: ["SETRANGE", CHANGED, "6", "7"],
  hash: ["HSET", CHANGED, "added", "1"],
  list: ["RPUSH", CHANGED, "{}"],
  set: ["SADD", CHANGED, "{}"],
  zset: ["ZADD", CHANGED, "-1", "{}"],
  stream: ["XADD", CHANGED, "1800000000000-0", "added", "1"],
};

function planKeys(type: KeyType, isLarge: boolean, scale: (items: number) => number): KeySet {
  if (type === "string") return { type, keys: scale(isLarge ? 100 : 200_000), rowsPerKey: isLarge ? 2_500 : 1 };
  if (isLarge) return { type, keys: 4, rowsPerKey: scale(type === "stream" ? 25_000 : 50_000) };
  return { type, keys: scale(type === "hash" ? 100_000 : 40_000), rowsPerKey: type === "hash" ? 1 : 3 };
}

/** The rows in a printed value, whatever either side has put around them. */
function listRows(value: unknown): string[] {
  if (Array.isArray(value)) return value.flatMap(listRows);
  if (!isRecord(value)) return [];
  if (!("token" in value)) return Object.values(value).flatMap(listRows);
  const { id, tier, amount, token, home, note, day, items } = value;
  const place = isRecord(home) && (home.$json ?? home);
  return [JSON.stringify([id, tier, amount, token, place, note, day, items])];
}

function describeLine(operation: Operation, { uri = "", key, value, values, count }: Line): string[] {
  if (operation === "count") return [`${values} ${count}`];
  const name = key ?? /order:\d+/.exec(decodeURIComponent(uri))?.[0] ?? uri;
  return operation === "print" ? listRows(value).map((row) => `${name} ${row}`) : [name];
}

function toArguments({ url, operation, byEntry, text, command }: PeerTask): readonly string[] {
  const common = [url, "--allow-trace", "--jsonl", "--limit", "all", ...(byEntry ? ["--entries"] : [])];
  return {
    text: ["search", ...common, "--text", text],
    condition: ["search", ...common, "--expression", "value.amount < 1"],
    count: ["count", ...common, "--by", "value.tier"],
    print: ["search", ...common, "--values"],
    changes: ["changes", ...common, "--", ...command],
  }[operation];
}

/** Each type as many small keys and as a few large ones, against a script with ioredis. */
export const redisCells: Family = ({ folder, scale, onClose }) => {
  async function startNode(...args: string[]) {
    const server = await ownServer(["--appendonly", "no", "--save", "", ...args]);
    const client = writer(server);
    onClose(async () => {
      client.disconnect();
      await server.stop();
    });
    return { server, client };
  }
  const startSingle = once(async () => [await startNode()]);
  async function startCluster() {
    const nodes = await Promise.all([1, 2, 3].map(() => startNode("--cluster-enabled", "yes")));
    await joinCluster(nodes.map(({ server }) => server));
    return nodes;
  }
  const bundlePeer = once(() => bundle("test/bench/matrix/redis/peer.ts", folder));
  /** The server holds one set at a time. */
  let written: KeySet | undefined;

  async function provide(data: KeySet, isLarge: boolean, operation: Operation, start = startSingle): Promise<Cell> {
    const [nodes, peer] = [await start(), await bundlePeer()];
    const { server, client } = nodes[0] ?? assert.fail();
    const { type, keys, rowsPerKey } = data;
    if (written !== data)
      for (const node of nodes) await node.client.flushall().then(() => writeKeys(node.client, data));
    written = data;
    const hasEntries = type !== "string" && rowsPerKey > 1;
    const task: PeerTask = {
      url: `${server.url}/0`,
      otherUrls: nodes.slice(1).map((node) => node.server.url),
      type,
      isLarge,
      operation,
      byEntry: hasEntries && (operation === "count" || (isLarge && ["condition", "print"].includes(operation))),
      text: createRow(keys * rowsPerKey - 1).token,
      command: ["redis-cli", "-p", `${server.port}`, ...WRITES[type]],
    };
    const parse = (output: Buffer) =>
      parseLines<Line>(output)
        .flatMap((line) => describeLine(operation, line))
        .sort();
    const restore = () => client.del(CHANGED).then(() => writeKeys(client, { ...data, keys: 1 }));
    const prepare = operation === "changes" ? restore : undefined;
    // The list of changes is whole, but the rules check neither a large collection nor the groups of so many streams.
    const isPartial = operation === "changes" && (type === "stream" ? !isLarge : isLarge && hasEntries);
    const suffix = isPartial ? `|| [ $? = ${EXIT.partial} ]` : undefined;
    return {
      ours: { ...toCli(toArguments(task), parse), prepare, suffix },
      peers: { ioredis: { command: process.execPath, args: [peer, JSON.stringify(task)], parse, prepare } },
    };
  }

  const cells: Record<string, () => Promise<Cell>> = {};
  for (const type of TYPES)
    for (const size of ["small", "large"]) {
      const data = planKeys(type, size === "large", scale);
      for (const operation of OPERATIONS)
        cells[`redis.${type}.${size}.${operation}`] = () => provide(data, size === "large", operation);
    }
  cells["redis.cluster.count"] = () => provide(planKeys("hash", false, scale), false, "count", startCluster);
  return cells;
};

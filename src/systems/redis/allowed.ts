import type { Failure } from "../../core/failure";
import { notAllowed } from "../kit/allowed";
import { countNameWords } from "./commands/table";

/** A command: its name and its arguments. Names of keys are bytes. */
export type Command = readonly [name: string, ...args: (string | Buffer)[]];

/** Reads the only setting that may be read, since others hold passwords. INFO does not report it. */
export const GET_MIN_REPLICAS: Command = ["CONFIG", "GET", "min-replicas-to-write"];

/**
 * Everything that is sent for browsing, grouped by subject. All of these commands only read, and none of them blocks
 * the server: KEYS, SMEMBERS, HGETALL, MONITOR, the rest of CONFIG, SUBSCRIBE and the B… commands are omitted on
 * purpose. Commands that change something are in `permits/`.
 */
const LOOKS = {
  ourConnection: ["ASKING", "CLIENT NO-TOUCH", "CLIENT SETNAME", "HELLO", "PING", "READONLY", "SELECT"],
  server: ["CLIENT LIST", "DBSIZE", "INFO", "ROLE", "TIME"],
  channels: ["PUBSUB CHANNELS", "PUBSUB NUMSUB", "PUBSUB SHARDCHANNELS", "PUBSUB SHARDNUMSUB"],
  slowLog: ["SLOWLOG GET", "SLOWLOG LEN"],
  settings: [GET_MIN_REPLICAS.join(" ")],
  cluster: ["CLUSTER INFO", "CLUSTER NODES", "CLUSTER SLOTS"],
  sentinel: [
    "SENTINEL GET-MASTER-ADDR-BY-NAME",
    "SENTINEL MASTER",
    "SENTINEL MYID",
    "SENTINEL REPLICAS",
    "SENTINEL SENTINELS",
    "SENTINEL SLAVES",
  ],
  keys: [
    "DUMP",
    "EXISTS",
    "MEMORY USAGE",
    "OBJECT ENCODING",
    "OBJECT FREQ",
    "OBJECT IDLETIME",
    "OBJECT REFCOUNT",
    "PTTL",
    "SCAN",
    "TYPE",
  ],
  strings: ["GETRANGE", "MGET", "STRLEN"],
  hashes: ["HEXISTS", "HKEYS", "HLEN", "HMGET", "HPTTL", "HSCAN", "HSTRLEN"],
  lists: ["LLEN", "LRANGE"],
  sets: ["SCARD", "SISMEMBER", "SSCAN"],
  sortedSets: ["ZCARD", "ZCOUNT", "ZRANGE", "ZRANK", "ZREVRANGE", "ZREVRANK", "ZSCAN", "ZSCORE"],
  streamGroups: ["XINFO CONSUMERS", "XINFO GROUPS", "XINFO STREAM", "XPENDING"],
  vectorSets: ["VCARD", "VDIM", "VINFO", "VRANDMEMBER"],
  arrays: ["ARINFO", "ARSCAN"],
  timeSeries: ["TS.INFO", "TS.REVRANGE"],
  probabilistic: ["BF.INFO", "CF.INFO", "CMS.INFO", "TDIGEST.INFO", "TOPK.INFO", "TOPK.LIST"],
  others: ["JSON.GET", "JSON.OBJKEYS", "JSON.TYPE", "XLEN", "XRANGE", "XREVRANGE"],
};
export const ALLOWED: ReadonlySet<string> = new Set(Object.values(LOOKS).flat().sort());

const SIMPLE: ReadonlySet<string> = new Set([...ALLOWED].filter((name) => !name.includes(" ")));

/** The commands that ioredis sends by itself when it connects. */
export const HANDSHAKE: ReadonlySet<string> = new Set(["AUTH"]);

/** Checks commands that are about to be sent together. Throws a "forbidden" failure if one of them is not allowed. */
export type Permit = (commands: readonly Command[]) => void;

export function assertAllowed(command: Command): void {
  // Most commands need no more than this, which counts in pipelines of thousands.
  if (SIMPLE.has(command[0])) return;
  const name = fullName(command);
  if (!ALLOWED.has(name === "CONFIG GET" ? command.join(" ") : name)) throw refusal(name);
}

export const refusal = (name: string): Failure => notAllowed("Redis", name);

/** The default permit of all connections: only the read-only commands. */
export const allowLooking: Permit = (commands) => commands.forEach(assertAllowed);

/** Inserts the key after the command's name and subcommand. */
export function aboutKey(key: string | Buffer, [name, ...args]: Command): Command {
  const named = countNameWords(name) - 1;
  return [name, ...args.slice(0, named), key, ...args.slice(named)];
}

/** The name with its subcommand, as in the list of allowed commands: `TYPE`, `MEMORY USAGE`. */
export function fullName([name = "", second]: readonly (string | Buffer)[]): string {
  const first = `${name}`.toUpperCase();
  return second !== undefined && countNameWords(first) > 1 ? `${first} ${`${second}`.toUpperCase()}` : first;
}

// The script of an expert who knows the type and the size of all keys, and so asks for neither.
import { execFileSync } from "node:child_process";
import { Redis } from "ioredis";
import type { KeyType } from "./data";

export interface PeerTask {
  readonly url: string;
  /** the other primaries of a cluster */
  readonly otherUrls: readonly string[];
  readonly type: KeyType;
  readonly isLarge: boolean;
  readonly operation: "text" | "condition" | "count" | "print" | "changes";
  /** true: each row is a result, instead of each key */
  readonly byEntry: boolean;
  readonly text: string;
  readonly command: readonly string[];
}

type StreamEntry = [id: string, fields: string[]];
/** Gets a value, or a part of a large collection. */
type Visit = (key: string, elements: string[] | StreamEntry[]) => void;

const STEP = 1_000;
const LARGE_STRINGS_AT_ONCE = 8;
const { url, otherUrls, type, isLarge, operation, byEntry, text, command }: PeerTask = JSON.parse(
  process.argv[2] ?? "",
);
const clients = [url, ...otherUrls].map(
  (one) => new Redis(one, { protocol: 2, enableReadyCheck: false, disableClientInfo: true }),
);
const isRecord = type === "hash" && !isLarge;
const scores = operation === "print" || operation === "changes" ? ["WITHSCORES"] : [];
const field = operation === "count" ? "tier" : operation === "condition" ? "amount" : undefined;

function toCommand(key: string): [string, ...string[]] {
  if (type === "hash") return field ? ["HMGET", key, field] : ["HGETALL", key];
  if (type === "set") return ["SMEMBERS", key];
  if (type === "stream") return ["XRANGE", key, "-", "+"];
  return type === "list" ? ["LRANGE", key, "0", "-1"] : ["ZRANGE", key, "0", "-1", ...scores];
}

async function readLarge(client: Redis, key: string, visit: Visit): Promise<void> {
  let cursor = "0";
  for (let at = 0; ; at += STEP) {
    let part: string[] | StreamEntry[];
    if (type === "hash" || type === "set")
      [cursor, part] = await client[type === "set" ? "sscan" : "hscan"](key, cursor, "COUNT", STEP);
    else if (type === "stream") part = await client.xrange(key, cursor, "+", "COUNT", STEP);
    else if (type === "list") part = await client.lrange(key, at, at + STEP - 1);
    else part = (await client.call("ZRANGE", key, at, at + STEP - 1, ...scores)) as string[];
    visit(key, part);
    if (type === "hash" || type === "set" ? cursor === "0" : part.length < STEP) return;
    if (type === "stream") cursor = `(${part.at(-1)?.[0]}`;
  }
}

let output = "";
function flush(): void {
  if (output) process.stdout.write(output);
  output = "";
}

function print(line: object): void {
  output += `${JSON.stringify(line)}\n`;
  if (output.length > 65_536) flush();
}

async function readAll(visit: Visit): Promise<void> {
  for (const client of clients) await readNode(client, visit);
}

async function readNode(client: Redis, visit: Visit): Promise<void> {
  for await (const keys of client.scanStream({ count: STEP }) as AsyncIterable<string[]>) {
    if (type === "string")
      while (keys.length) {
        const own = keys.splice(0, isLarge ? LARGE_STRINGS_AT_ONCE : keys.length);
        for (const [at, value] of (await client.mget(own)).entries()) visit(own[at] as string, [value as string]);
      }
    else if (isLarge) for (const key of keys) await readLarge(client, key, visit);
    else {
      const pipeline = client.pipeline();
      for (const key of keys) pipeline.call(...toCommand(key));
      for (const [at, [, reply]] of ((await pipeline.exec()) ?? []).entries())
        visit(keys[at] as string, reply as string[]);
    }
  }
}

function toRecord(fields: readonly string[]): Record<string, unknown> {
  const record: Record<string, unknown> = {};
  for (let at = 0; at < fields.length; at += 2) record[fields[at] as string] = fields[at + 1];
  if (!field) record.home = JSON.parse(record.home as string);
  return record;
}

function parseRows(elements: string[] | StreamEntry[]): Record<string, unknown>[] {
  if (type === "stream")
    return (elements as StreamEntry[]).map(([id, own]) => (field ? toRecord(own) : { id, fields: toRecord(own) }));
  const texts = elements as string[];
  if (isRecord) return [field ? { [field]: texts[0] } : toRecord(texts)];
  if (type !== "hash" && !(type === "zset" && scores.length)) return texts.map((json) => JSON.parse(json));
  const rows = [];
  for (let at = 0; at < texts.length; at += 2) {
    const member = JSON.parse(texts[type === "hash" ? at + 1 : at] as string);
    rows.push(
      field ? member : type === "hash" ? { field: texts[at], member } : { member, score: Number(texts[at + 1]) },
    );
  }
  return rows;
}

async function readCopy(): Promise<Map<string, string>> {
  const copy = new Map<string, string[]>();
  // A hash table has no stable order.
  const isUnordered = type === "set" || (type === "hash" && isLarge);
  await readAll((key, elements) => {
    const parts = copy.get(key) ?? [];
    if (!isUnordered) parts.push(elements.join("\n"));
    else if (type === "set") parts.push(...(elements as string[]));
    else for (let at = 0; at < elements.length; at += 2) parts.push(`${elements[at]}\n${elements[at + 1]}`);
    copy.set(key, parts);
  });
  return new Map([...copy].map(([key, parts]) => [key, (isUnordered ? parts.sort() : parts).join("\n")]));
}

const hasText = (element: string | StreamEntry): boolean =>
  typeof element === "string" ? element.includes(text) : element[1].some(hasText);

const OPERATIONS: Record<PeerTask["operation"], () => Promise<void>> = {
  text: () => readAll((key, elements) => elements.some(hasText) && print({ key })),
  condition: () =>
    readAll((key, elements) => {
      const matches = parseRows(elements).filter(({ amount }) => Number(amount) < 1);
      for (const _ of byEntry ? matches : matches.slice(0, 1)) print({ key });
    }),
  async count() {
    const counts = new Map<unknown, number>();
    await readAll((_, elements) => {
      for (const { tier } of parseRows(elements)) counts.set(tier, (counts.get(tier) ?? 0) + 1);
    });
    for (const [tier, count] of counts) print({ values: [tier], count });
  },
  print: () =>
    readAll((key, elements) => {
      for (const value of byEntry ? parseRows(elements) : [parseRows(elements)]) print({ key, value });
    }),
  async changes() {
    const before = await readCopy();
    execFileSync(command[0] as string, command.slice(1));
    const after = await readCopy();
    for (const [key, value] of after) if (before.get(key) !== value) print({ key });
    for (const key of before.keys()) if (!after.has(key)) print({ key });
  },
};

void OPERATIONS[operation]().finally(() => {
  flush();
  for (const client of clients) client.disconnect();
});

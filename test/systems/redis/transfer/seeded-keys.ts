import * as fc from "fast-check";
import type { Redis } from "ioredis";
import { sample } from "../../../support/sample";

type Argument = string | number | Buffer;
type Send = (name: string, ...args: Argument[]) => void;

const bytes = fc.oneof(
  fc.uint8Array().map((array) => Buffer.from(array)),
  fc.string({ unit: "binary" }),
  fc.string({ unit: fc.constantFrom("{", "}", "a", '"', "\\", "\\u00e9", "\r\n", "\ufeff", "\ufffd", "\u2028", "é") }),
);
const score = fc.oneof(fc.double({ noNaN: true, min: 1e-300 }), fc.constantFrom(0.1, -7, "-inf", 2 ** 63));
const element = fc.record({ name: bytes, value: bytes, score, fate: fc.nat(7) });
const keys = fc.uniqueArray(fc.record({ key: bytes, days: fc.nat(2), elements: fc.array(element, { minLength: 1 }) }), {
  selector: ({ key }) => Buffer.from(key).toString("hex"),
  minLength: 150,
  maxLength: 150,
});

type Elements = readonly { name: Argument; value: Argument; score: Argument; fate: number }[];

function writeStream(send: Send, key: Argument, elements: Elements): void {
  const groups = ["mail", Buffer.of(255)].slice(0, elements.length % 3);
  for (const group of groups) send("XGROUP", "CREATE", key, group, "0", "MKSTREAM");
  for (const [at, { name, value, fate }] of elements.entries()) {
    const id = `${at + 1}-18446744073709551615`;
    send("XADD", key, id, name, value, name, "repeated");
    for (const group of groups.slice(0, fate)) send("XREADGROUP", "GROUP", group, `c${fate}`, "STREAMS", key, ">");
    if (fate === 2 && groups.length) send("XACK", key, "mail", id);
    if (fate === 3 && groups.length) send("XCLAIM", key, "mail", "", 0, id, "IDLE", 90_000);
    if (fate === 4) send("XDEL", key, id);
    if (fate === 5 && at < 10) send("XTRIM", key, "MAXLEN", at % 2);
  }
}

const WRITERS: readonly ((send: Send, key: Argument, elements: Elements) => void)[] = [
  (send, key, elements) => send("SET", key, elements[0]?.value ?? ""),
  (send, key, elements) => send("HSET", key, ...elements.flatMap(({ name, value }) => [name, value])),
  (send, key, elements) => send("RPUSH", key, ...elements.map(({ name }) => name)),
  (send, key, elements) => send("SADD", key, ...elements.map(({ name }) => name)),
  (send, key, elements) => send("ZADD", key, ...elements.flatMap(({ name, score }) => [score, name])),
  writeStream,
];

/** Small random keys of each type, and one of each that takes several lines. */
export async function writeSeededKeys(client: Redis): Promise<void> {
  const pipeline = client.pipeline();
  const send: Send = (name, ...args) => pipeline.call(name, args);
  for (const [at, { key, days, elements }] of sample(keys, 1).flat().entries()) {
    WRITERS[at % WRITERS.length]?.(send, key, elements);
    if (days) send("EXPIRE", key, days * 86_400);
  }
  const many = Array.from({ length: 1_502 }, (_, at) => ({
    name: `${at}`.padEnd(200),
    value: at,
    score: at / 3,
    fate: at % 8,
  }));
  for (const [at, write] of WRITERS.entries()) write(send, `large:${at}`, many);
  send("SET", "large:0", "中".repeat(400_000), "EX", 86_400);
  send("PFADD", "visitors", "a", "b");
  send("XGROUP", "CREATE", "unused", "g", "0", "MKSTREAM");
  send("XGROUP", "DESTROY", "unused", "g");
  for (const [error] of (await pipeline.exec()) ?? []) if (error) throw error;
}

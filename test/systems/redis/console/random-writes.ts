// Random lines for the writes of the console, on so few keys that they often meet data, also of another type.
import type { Redis } from "ioredis";
import type { Random } from "../../../support/random";

/** `%s` is a string's key, `%h` a hash's, and so on. `%n` is a small number, `%w` a word, `%i` a stream ID. */
const TEMPLATES =
  `PUBLISH %w %w; SPUBLISH %w %w; COPY %k %k; COPY %k %k REPLACE; COPY %k %k DB 1; DEL %k %k; UNLINK %k; TOUCH %k %k
  EXPIRE %k 900000; EXPIRE %k -1; EXPIREAT %k 9000000000 NX; PEXPIRE %k 0; PEXPIREAT %k 1; PERSIST %k; MOVE %k 1; RENAME %k %k; RENAMENX %k %k
  APPEND %s %w; BITFIELD %s SET u8 0 65; BITOP OR %s %s %s; DECR %s; DECRBY %s %n; GETDEL %s; GETEX %s PERSIST; GETEX %s PXAT 1
  GETSET %s %n; INCR %s; INCRBY %s %n; INCRBYFLOAT %s 0.5; MSET %s %n %k %w; MSETNX %s %n %s %w; MSETEX 1 %k %w EX 900000
  PFADD p %w; PFCOUNT p; PFMERGE q p
  PSETEX %s 900000000 %n; SET %k %n; SET %s %w NX GET; SET %s %n XX KEEPTTL; SET %s; SETBIT %s 1 0; SETEX %s 900000 %n; SETNX %s %w
  SETRANGE %s 0 %w; HDEL %h %w; HEXPIRE %h 900000 FIELDS 1 %w; HEXPIREAT %h 9000000000 FIELDS 1 %w; HGETDEL %h FIELDS 1 %w
  HGETEX %h PERSIST FIELDS 1 %w; HINCRBY %h %w %n; HINCRBYFLOAT %h %w 0.25; HMSET %h %w %n; HPERSIST %h FIELDS 1 %w
  HPEXPIRE %h 900000000 FIELDS 1 %w; HPEXPIREAT %h 9000000000000 FIELDS 1 %w; HSET %h %w %n %w %n; HSET %h %w; HSETEX %h FIELDS 1 %w %n
  HSETNX %h %w %w; LINSERT %l BEFORE %w %w; LMOVE %l %l LEFT RIGHT; LMPOP 2 %l %l LEFT COUNT %n; LPOP %l; LPOP %l %n; LPUSH %l %w %w
  LPUSHX %l %w; LREM %l %n %w; LSET %l %n %w; LTRIM %l %n %n; RPOP %l %n; RPOPLPUSH %l %l; RPUSH %l %w %w %w; RPUSHX %l %w
  SADD %t %n %n %n; SDIFFSTORE %k %t %t; SINTERSTORE %t %t %t; SMOVE %t %t %n; SPOP absent; SREM %t %n; SUNIONSTORE %t %t %t
  GEOADD %z 13.3 38.1 %w; GEOSEARCHSTORE %z %z FROMLONLAT 13 38 BYRADIUS 99 km; ZADD %z %n %w %n %w; ZADD %z XX INCR 1.5 %w
  ZDIFFSTORE %z 2 %z %z; ZINCRBY %z %n %w; ZINTERSTORE %k 2 %z %t; ZMPOP 1 %z MAX COUNT %n; ZPOPMAX %z; ZPOPMIN %z %n
  ZRANGESTORE %z %z 0 %n; ZREM %z %w; ZREMRANGEBYLEX %z - +; ZREMRANGEBYRANK %z %n %n; ZREMRANGEBYSCORE %z -inf %n
  ZUNIONSTORE %z 2 %z %z WEIGHTS 2 %n; XACK x g %i; XACKDEL x g IDS 1 %i; XADD x %+ %w %w; XADD x MAXLEN 9 %+ %w %n; XADD %k %+ %w %w
  XAUTOCLAIM x g bob 0 0 JUSTID; XCLAIM x g ann 0 %i; XDEL x %i; XDELEX x IDS 1 %i; XGROUP CREATE x g 0 MKSTREAM; XGROUP CREATE x other $
  XGROUP CREATECONSUMER x g %w; XGROUP DELCONSUMER x g bob; XGROUP DESTROY x other; XGROUP SETID x g %i; XSETID x %+; XTRIM x MINID %i
  XREADGROUP GROUP g ann COUNT 2 STREAMS x >; XREADGROUP GROUP g ann STREAMS x 0; JSON.ARRAPPEND j $ 1; JSON.ARRINSERT j $ 0 1; JSON.ARRPOP j
  JSON.ARRTRIM j $ 0 1; JSON.CLEAR j; JSON.DEL j; JSON.MERGE j $ {}; JSON.NUMINCRBY j $ 1; JSON.SET j $ []; JSON.STRAPPEND j 1; JSON.TOGGLE j $
  VADD v VALUES 2 1 0 %w; VREM v %w; VSETATTR v %w {}`.split(/[;\n]\s*/);

const FILLING = TEMPLATES.filter((line) => /^(?:HSET|RPUSH|SADD|ZADD|XADD x|XGROUP CREATE )/.test(line));
const KEYS = [..."shltz"].flatMap((type) => [`${type}1`, `${type}2`]);

/** The commands that move a key, whose value then stays. */
export const MOVES_KEY = /\b(?:RENAME|RENAMENX|MOVE) /;

export const STREAM_STATE = "XINFO GROUPS x\nXPENDING x g";

/** Single lines and transactions, whose lines have "; " between them. Every template occurs twice. */
export function buildWrites(random: Random): string[] {
  let id = 0;
  const fill = (template: string) =>
    template.replace(/%(.)/g, (_, role) => {
      if (role === "n") return `${random.below(5) - 1}`;
      if (role === "w") return random.pick(["a", "b", "c", '"d é"']);
      if (role === "i" || role === "+") return `${role === "+" ? ++id : id - random.below(Math.min(id, 4))}-1`;
      return role === "k" || random.chance(0.05) ? random.pick(KEYS) : `${role}${1 + random.below(2)}`;
    });
  const shuffled = [...TEMPLATES, ...TEMPLATES].map((line) => [random.seed(), line] as const).sort(([a], [b]) => a - b);
  return shuffled.flatMap(([, template]) => {
    const filling = random.chance(0.3) ? [fill(random.pick(FILLING))] : [];
    const line = fill(template);
    return [...filling, random.chance(0.1) ? `MULTI; ${line}; ${fill("INCR %s; TYPE %k")}; EXEC` : line];
  });
}

/** redis-cli writes an error as `error:"…"`. We leave out the arguments that it repeats, which may be secrets. */
export const parsePrinted = (line: string): unknown =>
  JSON.parse(
    line.replace(/error:("(?:[^"\\]|\\.)*")/g, (_, words) =>
      JSON.stringify({ error: JSON.parse(words).replace(/, with args beginning.*/, "") }),
    ),
  );

export async function readTypes(client: Redis): Promise<Map<string, string>> {
  const keys = await client.keys("*");
  return new Map(await Promise.all(keys.map(async (key) => [key, await client.type(key)] as const)));
}

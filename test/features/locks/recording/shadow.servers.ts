// @needs own:redis

import assert from "node:assert/strict";
import type { Redis } from "ioredis";
import type { Call, Words } from "../../../../src/core/contract/lock-feed";
import { KeyShadow } from "../../../../src/features/locks/recording/shadow/key-shadow";
import { parseOperations, splitByKey } from "../../../../src/features/locks/recording/shadow/operations";
import { toToken } from "../../../../src/features/locks/recording/shadow/token";
import { Random } from "../../../support/random";
import { useFeeds } from "../../../systems/redis/locks/feed-promises";
import { type OwnServer, ownServer } from "../../../systems/redis/own-server";

const KEY = "lock:shadow";
const STEPS = 400;
/** Two times to live differ by at least this many seconds, so a slow machine cannot make them look alike. */
const UNIT_S = 1_000;

function chooseCommand(random: Random, step: number): Words {
  const value = `${1 + random.below(3)}`;
  const seconds = random.chance(0.1) ? 0 : ((step * 7_919) % 1_009) * UNIT_S + UNIT_S;
  const [s, ms, end] = [`${seconds}`, `${seconds * 1_000}`, `${Date.now() + (seconds || -UNIT_S) * 1_000}`];
  const expiry = random.pick([[], ["EX", s], ["px", ms], ["PXAT", end]]);
  const condition = random.pick([[], ["NX"], ["NX"], ["xx"]]);
  return random.pick([
    ["SET", KEY, value, ...condition, ...expiry],
    ["SET", KEY, value, ...expiry, ...condition],
    ["SET", KEY, value, "KEEPTTL", ...condition],
    [random.pick(["SETNX", "MSETNX", "GETSET"]), KEY, value],
    ["MSET", KEY, value, "other", "1"],
    random.pick([
      ["SETEX", KEY, s, value],
      ["PSETEX", KEY, ms, value],
    ]),
    [
      ...random.pick([
        ["EXPIRE", KEY, s],
        ["PEXPIRE", KEY, ms],
        ["PEXPIREAT", KEY, end],
      ]),
      ...random.pick([[], ["NX"], ["XX"], ["gt"], ["LT"]]),
    ],
    ["GETEX", KEY, ...random.pick([expiry, ["PERSIST"]])],
    [random.pick(["DEL", "UNLINK", "GETDEL", "PERSIST", "INCR"]), KEY],
    ["DEL", "other", KEY],
  ]);
}

/** Sends a command alone, in a script, in a transaction, or in one that `WATCH` aborts. */
async function send(client: Redis, random: Random, [name = "", ...args]: Words): Promise<unknown> {
  const way = random.below(6);
  if (way > 2) return client.call(name, ...args);
  if (way === 2) return client.eval("return redis.call(unpack(ARGV))", 0, name, ...args);
  if (way === 1) await Promise.all([client.watch("watched"), client.incr("watched")]);
  return client.multi([[name.toLowerCase(), ...args]]).exec();
}

/** The shadow at each `PEXPIRETIME`, with which the test reads the key. */
function* follow(calls: readonly Call[]): Iterable<KeyShadow> {
  const shadow = new KeyShadow();
  shadow.correct(undefined);
  for (const { at, words, inner = [words] } of calls) {
    shadow.expire(at);
    shadow.run(
      parseOperations(
        inner.flatMap(splitByKey).filter(([, key]) => key === KEY),
        at,
      ),
      at,
    );
    if (words[0] === "PEXPIRETIME") yield shadow;
  }
}

describe("the shadow of a key", () => {
  let server: OwnServer;
  const { connect, record } = useFeeds();
  before(async () => {
    server = await ownServer(["--appendonly", "no"]);
  });
  after(() => server.stop());

  for (const seed of [1, 2, 3]) {
    it(`equals the server's key after each random command, also if that fails (seed ${seed})`, async () => {
      const [random, client] = [new Random(seed), connect(server, seed)];
      const { finish } = await record({ url: server.url });
      const truths: { label: string; value: string | null; end: number }[] = [];
      for (let step = 0; step < STEPS; step++) {
        const command = chooseCommand(random, step);
        await client.config("SET", "maxmemory", random.chance(0.1) ? 1 : 0);
        await send(client, random, command).catch((error: Error) =>
          assert.match(error.message, /OOM|invalid expire|EXECABORT/),
        );
        const [value, end] = await Promise.all([client.get(KEY), client.pexpiretime(KEY), client.unwatch()]);
        truths.push({ label: `${step}: ${command.join(" ")}`, value, end: end < 0 ? Infinity : end });
      }
      for (const { state, expiresAt } of follow((await finish()).calls)) {
        const { label, value, end } = truths.shift() ?? assert.fail();
        assert.equal(state !== undefined, value !== null, label);
        if (state?.value) assert.deepEqual(state.value, toToken(value ?? ""), label);
        assert.ok(end === expiresAt || Math.abs(end - expiresAt) < UNIT_S * 500, label);
      }
      assert.deepEqual(truths, []);
    });
  }
});

import type { ActionResult, ExtendPlan, Guard, ReleasePlan } from "../../../core/contract/lock-actions";
import { Failure } from "../../../core/failure";
import { text } from "../../../core/text";
import type { Command } from "../allowed";
import type { Opened } from "../client/connect";
import { type KeyCommand, requireReply } from "../client/deployment";
import { deleteIfEqual, knowsShardedChannels } from "../client/identity";
import { arrayIn, bytesIn, ifUnavailable, numberIn, type Reply, textIn } from "../client/replies";

/** "notWoken": the lock was deleted, but the waiting clients could not be notified. */
export type Result = Exclude<ActionResult["result"], "failed" | "unconfirmed"> | "notWoken";

const RESULTS: Readonly<Record<string, Result>> = {
  "2": "notWoken",
  "1": "done",
  "0": "changed",
  "-1": "gone",
  "-2": "shorter",
  "-3": "noTtl",
};

/** Runs the commands for one lock at one server. */
class GuardedKey {
  readonly key: Buffer;

  constructor(
    readonly opened: Opened,
    readonly guard: Guard,
    /** absent: the master's own */
    private readonly database: string | undefined,
    private readonly signal: AbortSignal,
  ) {
    this.key = Buffer.from(guard.key);
  }

  /** Runs commands in this order on one connection. Rejects with the first failure. */
  async ask(...commands: readonly Command[]): Promise<readonly Reply[]> {
    const { deployment, home } = this.opened;
    const about = commands.map((command): KeyCommand => ({ key: this.key, command }));
    return (await deployment.batch(Number(this.database ?? home), about, this.signal)).map(requireReply);
  }

  /**
   * Tries one way to change the lock. Returns undefined if the server or the user does not have the commands; then
   * nothing was changed.
   */
  async attempt(way: () => Promise<Result | undefined>): Promise<Result | undefined> {
    return way().catch(ifUnavailable);
  }
}

/** Deletes the lock and its related keys if it is unchanged, and notifies the waiting clients. */
export async function releaseAt(opened: Opened, guard: Guard, plan: ReleasePlan, signal: AbortSignal): Promise<Result> {
  const guarded = new GuardedKey(opened, guard, plan.database, signal);
  const alone = plan.remove.length === 0 && plan.wake.length === 0;
  return (
    (alone ? await guarded.attempt(() => deleteEqual(guarded)) : undefined) ??
    (await guarded.attempt(() => evaluate(guarded, RELEASE, releaseKeys(plan), releaseArguments(opened, plan)))) ??
    watched(guarded, async () => releaseCommands(guarded.key, plan))
  );
}

/** Extends the time to live if the lock is unchanged. Never shortens it. */
export async function extendAt(opened: Opened, guard: Guard, plan: ExtendPlan, signal: AbortSignal): Promise<Result> {
  const guarded = new GuardedKey(opened, guard, plan.database, signal);
  return (
    (await guarded.attempt(() => evaluate(guarded, EXTEND, plan.also.map(bytes), [`${plan.ttl}`]))) ??
    watched(guarded, () => extendCommands(guarded, plan))
  );
}

async function deleteEqual(guarded: GuardedKey): Promise<Result | undefined> {
  const { guard, key, opened } = guarded;
  const name = deleteIfEqual(opened.identity);
  if (!name || guard.as !== "string") return undefined;
  const value = bytes(guard.value);
  const [deleted] = await guarded.ask(name === "DELEX" ? [name, key, "IFEQ", value] : [name, key, value]);
  if (numberIn(deleted) === 1) return "done";
  const [type] = await guarded.ask(["TYPE", key]);
  return textIn(type) === "none" ? "gone" : "changed";
}

async function evaluate(
  guarded: GuardedKey,
  script: string,
  keys: readonly Buffer[],
  args: readonly (string | Buffer)[],
): Promise<Result> {
  const guard = guardArguments(guarded.guard);
  const all = [guarded.key, ...keys];
  const [reply] = await guarded.ask(["EVAL", script, `${all.length}`, ...all, ...guard, ...args]);
  const result = RESULTS[textIn(reply)];
  if (result) return result;
  throw new Failure({ code: "protocol", what: text("The server sent an invalid Redis response.") });
}

/** Used if scripts are denied: the keys are watched, so the transaction fails if they have changed. */
async function watched(guarded: GuardedKey, commands: () => Promise<readonly Command[] | Result>): Promise<Result> {
  await guarded.ask(["WATCH", guarded.key]);
  const compared = await compare(guarded);
  const changes = compared === "same" ? await commands() : compared;
  if (typeof changes === "string") {
    await guarded.ask(["UNWATCH"]);
    return changes;
  }
  // Sent alone: if MULTI was refused, the following commands would be executed without a transaction.
  await guarded.ask(["MULTI"]);
  const replies = await guarded.ask(...changes, ["EXEC"]);
  return replies.at(-1) === null ? "changed" : "done";
}

async function compare(guarded: GuardedKey): Promise<"same" | "changed" | "gone"> {
  const { guard, key } = guarded;
  const is = textIn((await guarded.ask(["TYPE", key]))[0]);
  if (is === "none") return "gone";
  if (is !== guard.as) return "changed";
  if (guard.as === "string") {
    const [value] = await guarded.ask(["GETRANGE", key, "0", `${guard.value.length}`]);
    return bytesIn(value).equals(guard.value) ? "same" : "changed";
  }
  const names = guard.fields.map(([name]) => bytes(name));
  const [length, values] = await guarded.ask(["HLEN", key], ["HMGET", key, ...names]);
  const found = arrayIn(values);
  const same = guard.fields.every(([, value], index) => {
    const now = found[index];
    return now !== null && now !== undefined && bytesIn(now).equals(value);
  });
  return numberIn(length) === names.length && same ? "same" : "changed";
}

function releaseCommands(key: Buffer, { remove, wake }: ReleasePlan): readonly Command[] {
  return [
    ["DEL", key, ...remove.map(bytes)],
    ...wake.flatMap((one): Command[] =>
      one.how === "publish"
        ? [["PUBLISH", bytes(one.channel), bytes(one.message)]]
        : [
            ["DEL", bytes(one.key)],
            ["LPUSH", bytes(one.key), bytes(one.item)],
            ["PEXPIRE", bytes(one.key), `${one.ttl}`],
          ],
    ),
  ];
}

async function extendCommands(
  guarded: GuardedKey,
  { also, ttl }: ExtendPlan,
): Promise<readonly Command[] | "shorter" | "noTtl"> {
  const keys = [guarded.key, ...also.map(bytes)];
  const [left = 0, ...others] = (await guarded.ask(...keys.map((key): Command => ["PTTL", key]))).map(numberIn);
  if (left === -1) return "noTtl";
  if (left >= ttl) return "shorter";
  const shorter = keys.slice(1).filter((_, index) => (others[index] ?? -1) >= 0 && (others[index] ?? ttl) < ttl);
  return [guarded.key, ...shorter].map((key): Command => ["PEXPIRE", key, `${ttl}`]);
}

const releaseKeys = ({ remove, wake }: ReleasePlan): readonly Buffer[] => [
  ...remove.map(bytes),
  ...wake.flatMap((one) => (one.how === "push" ? [bytes(one.key)] : [])),
];

function releaseArguments(
  { deployment, identity }: Opened,
  { remove, wake }: ReleasePlan,
): readonly (string | Buffer)[] {
  // In a cluster, waiting clients may be subscribed to the sharded channel with the same name.
  const sharded = deployment.mode === "cluster" && knowsShardedChannels(identity);
  return [
    `${remove.length}`,
    ...wake.flatMap((one): (string | Buffer)[] => {
      if (one.how === "push") return ["push", bytes(one.item), `${one.ttl}`];
      const heard = [bytes(one.channel), bytes(one.message)];
      return ["publish", ...heard, ...(sharded ? ["spublish", ...heard] : [])];
    }),
  ];
}

function guardArguments(guard: Guard): readonly (string | Buffer)[] {
  const args = guard.as === "string" ? [bytes(guard.value)] : guard.fields.flatMap((pair) => pair.map(bytes));
  return [guard.as, `${args.length}`, ...args];
}

const bytes = (value: Uint8Array): Buffer => Buffer.from(value);

/**
 * Scripts compare and change in one step. Both begin with the guard: its type, the number of its arguments, then a
 * value, or fields and values, which must match exactly. They return one of `RESULTS`.
 */
const GUARD = `
local is = redis.call('TYPE', KEYS[1])['ok']
if is == 'none' then return -1 end
if is ~= ARGV[1] then return 0 end
local last = 2 + tonumber(ARGV[2])
if is == 'string' then
  if redis.call('GET', KEYS[1]) ~= ARGV[3] then return 0 end
else
  if redis.call('HLEN', KEYS[1]) * 2 ~= last - 2 then return 0 end
  for i = 3, last, 2 do
    if redis.call('HGET', KEYS[1], ARGV[i]) ~= ARGV[i + 1] then return 0 end
  end
end
`;

/**
 * KEYS: the lock, its related keys, and the lists that notify waiting clients. ARGV after the guard: the number of
 * related keys, then groups of three: `publish channel message`, `spublish channel message` or `push item
 * milliseconds`. If the user may not notify, the lock is deleted all the same, and the answer says both.
 */
const RELEASE = `${GUARD}
redis.call('DEL', KEYS[1])
local key = 2
local woken = 1
local function wake(...)
  if type(redis.pcall(...)) == 'table' then woken = 2 end
end
for _ = 1, tonumber(ARGV[last + 1]) do
  redis.call('DEL', KEYS[key])
  key = key + 1
end
for i = last + 2, #ARGV, 3 do
  if ARGV[i] == 'publish' then
    wake('PUBLISH', ARGV[i + 1], ARGV[i + 2])
  elseif ARGV[i] == 'spublish' then
    redis.pcall('SPUBLISH', ARGV[i + 1], ARGV[i + 2])
  else
    wake('DEL', KEYS[key])
    wake('LPUSH', KEYS[key], ARGV[i + 1])
    wake('PEXPIRE', KEYS[key], ARGV[i + 2])
    key = key + 1
  end
end
return woken
`;

/** KEYS: the lock, and the keys that expire with it. ARGV after the guard: milliseconds. */
const EXTEND = `${GUARD}
local ttl = tonumber(ARGV[last + 1])
local left = redis.call('PTTL', KEYS[1])
if left == -1 then return -3 end
if left >= ttl then return -2 end
redis.call('PEXPIRE', KEYS[1], ttl)
for i = 2, #KEYS do
  local other = redis.call('PTTL', KEYS[i])
  if other >= 0 and other < ttl then redis.call('PEXPIRE', KEYS[i], ttl) end
end
return 1
`;

export const SCRIPTS: readonly string[] = [RELEASE, EXTEND];

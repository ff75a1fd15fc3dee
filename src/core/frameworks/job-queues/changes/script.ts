// The frame of the Lua scripts that change a job. Redis does not undo a script that fails half-way, so a library's part
// only reads and collects its writes. The frame sends them after it has checked that each of them will be accepted.
import type { JobAction, JobEntry } from "../../../contract/job-queues";
import type { ScriptInput } from "./change";

/** What a script returns. Only "done" and "partial" have written. An error response has not. */
export const SCRIPT_RESULTS = ["done", "left", "due", "partial"] as const;
export type ScriptResult = (typeof SCRIPT_RESULTS)[number];

/** The score tells a job from itself after a further attempt. */
const CHECK = `
local key, given, writes, call = {}, {}, {}, redis.call
for at = 1, #KEYS do
  key[ARGV[at]] = KEYS[at]
  if ARGV[at] == 'absent' and call('EXISTS', KEYS[at]) == 1 then return 'left' end
end
for at = #KEYS + 1, #ARGV, 2 do given[ARGV[at]] = ARGV[at + 1] end
local id, action = given.member, given.action
local score = call('ZSCORE', key.from, id)
if not score or tonumber(score) ~= tonumber(given.score) then return 'left' end
local function write(...) writes[#writes + 1] = {...} end
local announcement
write('ZREM', key.from, id)
`;

/** Before Redis 7, a script cannot ask for permissions. It puts the job back if its main write is denied. */
const COMMIT = `
local types = {H = 'hash', L = 'list', R = 'list', S = 'set', X = 'stream', Z = 'zset', I = 'string'}
for _, one in ipairs(writes) do
  if redis.acl_check_cmd and not redis.acl_check_cmd(unpack(one)) then
    return redis.error_reply('NOPERM this user may not run ' .. one[1] .. ' on a key of the queue')
  end
  local wanted, found = types[one[1]:sub(1, 1)], call('TYPE', one[2]).ok
  if wanted and found ~= 'none' and found ~= wanted then
    return redis.error_reply('WRONGTYPE a key of the queue is no ' .. wanted)
  end
end
local function failed(response) return type(response) == 'table' and response.err end
for at, one in ipairs(writes) do
  local response = redis.pcall(unpack(one))
  if failed(response) then
    if at == 1 or at == 2 and not failed(redis.pcall('ZADD', key.from, score, id)) then return response end
    return 'partial'
  end
end
if announcement then redis.pcall('PUBLISH', announcement, id) end
return 'done'
`;

/**
 * @param part Lua that calls `write` for each command after the job's removal from its sorted set, the main one first.
 * It has `key`, `given`, `id`, `action` and `score`, may return a `ScriptResult`, and may set a channel as `announcement`.
 */
export const buildScript = (part: string): string => CHECK + part + COMMIT;

/** The keys and arguments of one call of a script. */
export interface ScriptCall extends Pick<ScriptInput, "caveat"> {
  readonly script: string;
  readonly keys: readonly string[];
  /** @param now milliseconds since 1970 by our clock */
  listArguments(now: number): readonly (string | Buffer)[];
}

export function toScriptCall(
  script: string,
  { keys, absent = [], caveat, listArguments }: ScriptInput,
  { key: from, member, score }: JobEntry,
  action: JobAction,
  clockOffset: number,
): ScriptCall {
  const named = [...listDefined({ from, ...keys }), ...absent.map((key) => ["absent", key] as const)];
  return {
    script,
    caveat,
    keys: named.map(([, key]) => key),
    listArguments: (now) => [
      ...named.map(([name]) => name),
      ...listDefined({ member, score: `${score}`, action, ...listArguments(now + clockOffset) }).flat(),
    ],
  };
}

const listDefined = <T>(values: Readonly<Record<string, T | undefined>>): (readonly [string, T])[] =>
  Object.entries(values).flatMap(([name, value]) => (value === undefined ? [] : [[name, value] as const]));

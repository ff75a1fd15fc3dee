import assert from "node:assert/strict";
import { quoteWord } from "../../../../src/systems/redis/commands/quote-word";
import { parseLine } from "../../../../src/systems/redis/console/parse-line";
import { isReadOnlyScript } from "../../../../src/systems/redis/console/script-effect";

function onlyReads(source: string, command = "EVAL"): boolean {
  const parsed = parseLine(`${command} ${quoteWord(Buffer.from(source))} 0`);
  return "call" in parsed ? isReadOnlyScript(parsed.call) : assert.fail(source);
}

describe("a script", () => {
  it("only reads if each call names a read", () => {
    for (const source of [
      "return 1",
      "return redis.call('pttl', KEYS[1])",
      '-- Asks the server.\r\nreturn server.pcall( "TIME" ) or redis.error_reply("no")',
      "--[==[\nredis.call('DEL', 'a') ]]\n]==] return redis.call('GET', 'a')",
    ])
      assert.ok(onlyReads(source), source);
  });

  it("only reads if the server enforces that", () => {
    assert.ok(onlyReads("#!lua flags=allow-stale,no-writes\nreturn redis.call(ARGV[1])"));
    for (const command of ["EVAL_RO", "EVALSHA_RO", "FCALL_RO"]) assert.ok(onlyReads("redis", command), command);
  });

  it("may write if it names a write, computes a command, or is not at hand", () => {
    for (const source of [
      "redis.call('GET', redis.call('LPOP', 'a'))",
      "redis.call('GET' .. 'DEL', 'a')",
      "redis.call(ARGV[1])",
      "local call = redis.call call('DEL', 'a')",
      "_G['re' .. 'dis'].call('DEL', 'a')",
      "loadstring(ARGV[1])()",
      "local a = '\\'--' redis.call('DEL', a)",
      "local a = [[--]] redis.call('DEL', a)",
      "--[[ note ]] redis.call('DEL', 'a')",
      "-- note\rredis.call('DEL', 'a')",
      "-- flags=no-writes\nredis.call('DEL', 'a')",
    ])
      assert.ok(!onlyReads(source), source);
    for (const command of ["EVALSHA", "FCALL", "MY.GET_RO"]) assert.ok(!onlyReads("abc", command), command);
  });
});

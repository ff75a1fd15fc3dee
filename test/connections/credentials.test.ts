import assert from "node:assert/strict";
import { homedir } from "node:os";
import { join } from "node:path";
import { inspect } from "node:util";
import { Credentials } from "../../src/connections/credentials/credentials";
import { NEVER } from "../support/session";

const node = (script: string, ...args: string[]) => [process.execPath, "-e", script, ...args];

function credentials(passwordCommand: readonly string[], { timeout = 60_000, isForeign = false } = {}) {
  const connection = { values: { passwordCommand }, foreign: isForeign ? { variables: [] } : undefined };
  return new Credentials(connection, { timeout: () => timeout, storedSecret: async () => "stored" }, NEVER);
}

describe("a secret from a command", () => {
  it("is the output without the line break, and no shell reads the arguments", async () => {
    const { secret } = credentials(node("console.log(process.argv[1])", " $HOME; `id` 密 "));
    assert.equal(await secret("password"), " $HOME; `id` 密 ");
    assert.equal(await secret("token"), "stored");
  });

  it("may be followed by blank lines, and by an agent that keeps the output open", async () => {
    const agent =
      "child_process.spawn(process.execPath, ['-e', 'setTimeout(() => {}, 9000)'], { stdio: 'inherit' }).unref()";
    const { secret } = credentials(node(`${agent}; console.log(process.argv[1] + "\\n")`, "~/key"), { timeout: 8_000 });
    assert.equal(await secret("password"), join(homedir(), "key"));
  });

  it("is fetched again for each login, but once for simultaneous ones", async () => {
    const { secret } = credentials(node("console.log(crypto.randomUUID())"));
    const [first, second] = await Promise.all([secret("password"), secret("password")]);
    assert.equal(first, second);
    assert.notEqual(await secret("password"), first);
  });

  for (const [command, message, options] of [
    [["no-such-program", "canary"], /not found/],
    [["no-such-program --key canary"], /separate entry/],
    [[""], /full path/],
    [[__filename], /not executable/],
    [node("console.log('canary'); console.error('canary'); process.exit(3)"), /status 3/],
    [node("0"), /printed nothing/],
    [node("console.log('canary\\nmore')"), /more than one line/],
    [node("setInterval(() => console.log('canary'.repeat(9999)))"), /more than 64/],
    [node("setInterval(() => {}, 1000)"), /did not finish/, { timeout: 100 }],
    [node("console.log('canary')"), /your own user settings/, { isForeign: true }],
  ] as const)
    it(`fails with “${message.source}”, without its output or arguments`, async () => {
      await assert.rejects(credentials(command, options).secret("password"), (error: Error) => {
        assert.match(error.message, message);
        assert.doesNotMatch(inspect(error, { depth: 9 }), /canary/);
        return true;
      });
    });
});

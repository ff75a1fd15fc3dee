import assert from "node:assert/strict";
import { text } from "../../../../src/core/text";
import type { Command } from "../../../../src/systems/redis/allowed";
import type { Outcome } from "../../../../src/systems/redis/client/client";
import { toFailure } from "../../../../src/systems/redis/client/failures";
import { EntryReader, wantedEntry } from "../../../../src/systems/redis/locks/entry-reader";
import { brief } from "./masters";

const TOKEN = "0123456789abcdef";

/** Reads a string and a hash where the server refuses some commands, and notes what was sent. */
async function readWithout(...refused: readonly string[]) {
  const sent: string[] = [];
  const answer = ([name, key = ""]: Command): Outcome => {
    sent.push(name);
    if (refused.includes(name)) {
      const words = `NOPERM User few has no permissions to run the '${name.toLowerCase()}' command`;
      return toFailure(Object.assign(new Error(words), { name: "ReplyError" }), text("redis:6379"));
    }
    const isHash = (name === "MEMORY" ? "" : key.toString()) === "h";
    switch (name) {
      case "TYPE":
        return isHash ? "hash" : "string";
      case "MEMORY":
        return "80";
      case "PTTL":
        return "5000";
      case "GETRANGE":
        return Buffer.from(TOKEN);
      case "MGET":
        return [Buffer.from(TOKEN)];
      case "STRLEN":
        return "16";
      case "HLEN":
        return "1";
      case "HSCAN":
        return [Buffer.from("0"), [Buffer.from("u:1"), Buffer.from("1")]];
      default:
        throw new Error(`${name} was not expected.`);
    }
  };
  const reader = new EntryReader(false);
  const wants = ["s", "h"].map((key) => wantedEntry({ key: Buffer.from(key), as: "any" }));
  const read = () => reader.read(wants, async (commands) => commands.map(({ command }) => answer(command)));
  const first = await read();
  // The second time, it asks for all short strings at once.
  assert.deepEqual(await read(), first);
  sent.length = 0;
  assert.deepEqual(await read(), first);
  return { entries: first, again: sent };
}

describe("entries of a server that refuses some commands", () => {
  for (const refused of [[], ["MEMORY"], ["GETRANGE"], ["MGET"], ["MEMORY", "GETRANGE"]]) {
    it(`are read without ${refused.join(" and ") || "any loss"}, which is not asked for twice`, async () => {
      const { entries, again } = await readWithout(...refused);
      assert.deepEqual(entries.map(brief), [`string '${TOKEN}'`, "hash u:1=1"]);
      for (const name of refused) assert.ok(!again.includes(name), name);
    });
  }

  it("are there for so long, whatever they are, where TYPE is refused", async () => {
    const { entries, again } = await readWithout("TYPE");
    assert.deepEqual(entries.map(brief), ["failed denied", "failed denied"]);
    assert.deepEqual(again, ["PTTL", "PTTL"]);
  });

  it("say what was refused and how long they are there, where no value may be read", async () => {
    const { entries, again } = await readWithout("GETRANGE", "MGET");
    assert.deepEqual(entries.map(brief), ["failed denied", "hash u:1=1"]);
    assert.equal(entries[0]?.type === "failed" && entries[0].ttl, 5_000);
    assert.ok(!again.includes("GETRANGE") && !again.includes("MGET"));
  });
});

import assert from "node:assert/strict";
import { encodeCommands, encodeReply } from "../../../../src/systems/redis/client/resp";
import { encodeWrites } from "../../../../src/systems/redis/client/write-command";

/** Lengths with and without a prepared separator. */
const LENGTHS = [...Array(300).keys(), 1_000, 100_000];

describe("encoding commands", () => {
  it("writes each command as an array of bulk strings", () => {
    const commands = [["PING"], ["SET", "Zürich", ""]];
    assert.equal(
      encodeCommands(commands).toString(),
      "*1\r\n$4\r\nPING\r\n*3\r\n$3\r\nSET\r\n$7\r\nZürich\r\n$0\r\n\r\n",
    );
  });

  for (const [encoding, encode, letters] of [
    ["latin1", encodeWrites, ["a", "\0\r\n", "\x80ü\xff"]],
    ["utf8", encodeCommands, ["a", "\0\r\n", "aü", "李", "😀", "\ud800"]],
  ] as const)
    it(`gives the same bytes as encodeReply for arguments of any length and number in ${encoding}`, () => {
      const commands = LENGTHS.flatMap((length) => [
        letters.map((letter) => "".padEnd(length, letter)),
        Array<string>(length % 20).fill("a"),
      ]);
      for (const args of commands) {
        const command = ["SET", ...args] as const;
        const plain = encodeReply(command.map((part) => Buffer.from(part, encoding)));
        assert.ok(encode([command, command]).equals(Buffer.concat([plain, plain])));
      }
    });
});

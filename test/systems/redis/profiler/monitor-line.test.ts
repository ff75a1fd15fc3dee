import assert from "node:assert/strict";
import * as fc from "fast-check";
import { Backlog } from "../../../../src/systems/redis/profiler/backlog";
import { ClientNames } from "../../../../src/systems/redis/profiler/client-names";
import { MAX_LINE_BYTES, splitWords } from "../../../../src/systems/redis/profiler/monitor-line";
import { OwnRequests } from "../../../../src/systems/redis/profiler/own-requests";
import { MAX_WORD_BYTES, WordCutter } from "../../../../src/systems/redis/profiler/word-cutter";
import { print, read, word } from "./printed-lines";

describe("the lines of MONITOR", () => {
  it("give back any command, however the output is split", async () => {
    const command = fc.record({
      words: fc.array(word).map((words) => ["set", ...words]),
      client: fc.constantFrom("lua", "10.0.0.1:6000", "[::1]:6000", "unix:/run/a] b.sock"),
      database: fc.nat(1_000),
    });
    await fc.assert(
      fc.property(fc.array(command), fc.integer({ min: 1, max: 200 }), (commands, chunkLength) => {
        const output = commands.map(({ words, client, database }) => print(words, client, database)).join("");
        assert.deepEqual(
          read(output, chunkLength).map((line) => [
            splitWords(line),
            line.client,
            line.database,
            line.time,
            line.isCut,
          ]),
          commands.map(({ words, client, database }) => [words, client, database, 1_339_518_083_107, false]),
        );
      }),
    );
  });

  it("keep the true beginning of a long command, wherever it is cut", async () => {
    await fc.assert(
      fc.property(fc.array(word), fc.nat(60), (rest, room) => {
        const padding = "p".repeat(MAX_LINE_BYTES - print(["set", ""]).length + 2 - room);
        const words = ["set", padding, ...rest];
        const [line, next] = read(print(words) + print(["ping"]), 10_000);
        assert.ok(line);
        const kept = splitWords(line);
        assert.equal(line.isCut, print(words).length - "\r\n".length > MAX_LINE_BYTES);
        if (!line.isCut) assert.deepEqual(kept, words);
        assert.deepEqual(kept.slice(0, -1), words.slice(0, kept.length - 1));
        assert.ok(words[kept.length - 1]?.startsWith(kept.at(-1) ?? "?"));
        assert.equal(next?.quoted, '"ping"');
      }),
    );
  });

  it("keep the beginning of each word for a recording", async () => {
    const cutter = new WordCutter();
    const [many] = read(print(["del", ...Array.from({ length: 1_100 }, () => "k".repeat(1_000))]), 9_999, cutter);
    assert.ok(many?.isCut && splitWords(many).length > 1_000);
    await fc.assert(
      fc.property(word, fc.array(word), fc.integer({ min: 100, max: 100_000 }), (fill, rest, chunkLength) => {
        const long = "".padEnd(2 * MAX_WORD_BYTES, fill).padEnd(MAX_LINE_BYTES);
        const lines = read(print(["set", long, ...rest]) + print(["ping"]), chunkLength, cutter);
        assert.deepEqual(lines.map(splitWords), [["set", long.slice(0, MAX_WORD_BYTES), ...rest], ["ping"]]);
      }),
    );
  });

  it("never have a password, which older servers print", () => {
    const cases = {
      "auth S": "auth -",
      "AUTH ada S": "AUTH - -",
      "hello 3 AUTH ada S SETNAME app": "hello 3 AUTH - - SETNAME app",
      "MIGRATE h 1 auth 0 5 COPY auth S": "MIGRATE h 1 auth 0 5 COPY auth -",
      "migrate h 1 k 0 5 AUTH keys AUTH2 ada S KEYS auth b": "migrate h 1 k 0 5 AUTH - AUTH2 - - KEYS auth b",
      "config set requirepass S": "config set - -",
      "ACL SETUSER ada >S": "ACL SETUSER - -",
      "get auth": "get auth",
    };
    for (const [sent, expected] of Object.entries(cases))
      assert.deepEqual(read(print(sent.split(" "))).map(splitWords), [
        expected.replaceAll("-", "(redacted)").split(" "),
      ]);
  });

  it("are not made up from other output", () => {
    assert.throws(() => read("HTTP/1.1 400 Bad Request\r\n"), { code: "protocol" });
  });
});

describe("our own requests in a profiler", () => {
  it("are hidden with their login, until their connection is no longer listed", () => {
    const passed: string[] = [];
    const own = new OwnRequests((line) => passed.push(`${line.client} ${splitWords(line)[0]}`));
    const send = (client: string, command: string) => {
      for (const line of read(print(command.split(" "), client))) own.take(line);
    };
    for (const client of ["h:1", "h:2", "h:3"]) send(client, "auth secret");
    send("h:1", "PING cluster-observer");
    send("unix:/s", "CLIENT SETNAME cluster-observer");
    for (const client of ["h:1", "h:2", "unix:/s"]) send(client, "get k");
    own.flush();
    own.update([]);
    own.update([], ["h:1", "h:2"]);
    send("h:1", "scan 0");
    own.update([]);
    send("h:1", "del k");
    assert.deepEqual(passed, ["h:2 auth", "h:2 get", "unix:/s get", "h:3 auth", "h:1 del"]);
  });
});

describe("the name of a client in MONITOR", () => {
  const find = (names: ClientNames, command: string, writtenAt = Number.POSITIVE_INFINITY) =>
    read(print(command.split(" "))).map((line) => names.find(line, writtenAt))[0];

  it("applies to the late lines of a closed connection, but not to the next one at its address", async () => {
    const names = new ClientNames();
    find(names, "client setname cron");
    await names.update(Promise.resolve([new Map([["addr", "h:1"]])]));
    assert.deepEqual([find(names, "get k", 0), find(names, "get k")], ["cron", undefined]);
  });

  it("lasts without CLIENT LIST while the client is active", async () => {
    const names = new ClientNames();
    find(names, "hello 3 setname cron");
    for (const lists of [1, 1, 2]) {
      for (let list = 0; list < lists; list++) await names.update(Promise.resolve([]));
      assert.equal(find(names, "get k"), lists === 1 ? "cron" : undefined);
    }
  });
});

describe("the backlog of a profiler", () => {
  const keepsUp = (...lines: readonly (readonly [written: number, received: number])[]) => {
    const backlog = new Backlog();
    // The server's clock is an hour slow.
    return lines.every(([written, received]) => backlog.keepsUp(written - 3_600_000, received));
  };

  it("is small if the late lines are few and not very old", () => {
    const isSmall = (bytesPerSecond: number, delay: number) => {
      const backlog = new Backlog();
      backlog.keepsUp(0, 0);
      for (const written of [0, 1_000]) backlog.keepsUp(written, written + delay, bytesPerSecond / 2);
      return backlog.isSmall(1_000 + delay);
    };
    assert.deepEqual([isSmall(1e6, 5_000), isSmall(1e7, 2_000), isSmall(100, 11_000)], [true, false, false]);
  });

  it("is too long if lines stay late, but not after slow commands", () => {
    assert.ok(!keepsUp([0, 0], [100, 1_200], [200, 2_000]));
    assert.ok(keepsUp([0, 0], [100, 5_000], [5_000, 5_000], [5_001, 9_000], [9_000, 9_000]));
  });
});

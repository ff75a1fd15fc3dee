import assert from "node:assert/strict";
import { root } from "../../../src/core/address";
import { coverageWarning, pendingGap } from "../../../src/core/coverage";
import { memcached } from "../../../src/systems/memcached/system";
import { listChanges, withApi } from "../../support/change-lines";
import { NEVER, openSystem, say, using } from "../../support/session";
import { searchAll } from "../kit/search/search-all";
import { answering } from "./fake-server";

const ROOT = root("p", "memcached");
/** The keys were written in the order of the alphabet. */
const formatKey = (key: string) => `key=${key} exp=-1 la=1 cas=${key.charCodeAt(0)} cls=1 size=60\n`;
const listOf = (keys: string) => `${[...keys].map(formatKey).join("")}END\r\n`;

/** Checks the tree, a search and the analysis of a server with three keys. */
async function assertWarning(expected: RegExp, version: string, dump: (mode: string) => string, stored = () => 3) {
  const answer = (line: string) => {
    if (line === "version") return `VERSION ${version}\r\n`;
    if (line === "stats")
      return `STAT version ${version}\r\nSTAT curr_items 3\r\nSTAT total_items ${stored()}\r\nEND\r\n`;
    return dump(line.replace("lru_crawler metadump ", ""));
  };
  await answering(answer, (server) =>
    using(openSystem(memcached, "memcached", { server }, {}), async (session) => {
      const list = () => session.children(ROOT, { limit: 10, brief: true, resume: true }, NEVER);
      let page = await list();
      while (pendingGap(page.coverage)) page = await list();
      assert.match(say(coverageWarning(page.coverage)), expected);
      const { names, why } = await searchAll(session.search, ROOT, { key: "a" });
      assert.deepEqual(names, ["a"]);
      assert.match(why, expected);
      let step = await session.usage?.measure(ROOT, undefined, NEVER);
      while (step?.cursor) step = await session.usage?.measure(ROOT, step.cursor, NEVER);
      assert.match(say(step && coverageWarning(step.coverage)), expected);
    }),
  );
}

// A real server misses keys only by chance, and Debian's is older than 1.6.28.
describe("the coverage of Memcached's key list", () => {
  it("is complete if it has as many keys as the server", () => assertWarning(/^$/, "1.6.18", () => listOf("abc")));

  it("counts a missing key, also if another is listed twice", () =>
    assertWarning(/^1 key was skipped\. .*recently used/, "1.6.27", (mode) => listOf(mode === "all" ? "aab" : "")));

  it("does not trust the count if keys were stored meanwhile", () => {
    let stored = 3;
    return assertWarning(
      /^Before version 1\.6\.28/,
      "1.6.18",
      () => listOf("abd"),
      () => stored++,
    );
  });

  it("walks the hash table of a newer server, after its expansion", () => {
    const replies = ["OK\r\nERROR locked try again later\r\n"];
    return assertWarning(/^$/, "1.6.43", (mode) => replies.pop() ?? `OK\r\n${listOf(mode === "hash" ? "ab" : "")}`);
  });
});

describe("changes in a Memcached whose key list omits keys", () => {
  /** The keys of a server, and its successive lists, of which the last one is repeated. */
  type State = [keys: string, ...lists: string[]];
  let moves = 0;
  let why = "";

  async function compare(atMark: State, later: State, countMoves = () => moves++) {
    let [keys, ...lists] = atMark;
    const answer = (line: string) => {
      if (line === "version") return "VERSION 1.6.18\r\n";
      if (line === "stats") {
        const idle = { total_items: 0, cmd_get: 0, cmd_touch: 0, moves_to_warm: 0, moves_within_lru: 0 };
        const stats = { ...idle, version: "1.6.18", curr_items: keys.length, moves_to_cold: countMoves() };
        return `${Object.entries(stats)
          .map(([name, value]) => `STAT ${name} ${value}\r\n`)
          .join("")}END\r\n`;
      }
      if (!line.startsWith("me ")) return listOf((lists.length > 1 ? lists.shift() : lists[0]) ?? "");
      return keys.includes(line.slice(3)) ? `ME ${line.slice(3)} exp=-1 la=1 cas=1 cls=1 size=60\r\n` : "EN\r\n";
    };
    let result: [lines: string[], hasGap: boolean] | undefined;
    await answering(answer, (server) =>
      withApi({ system: "memcached", server }, async (api) => {
        const { id } = await api.mark(BASE);
        [keys, ...lists] = later;
        const changes = await api.changes(id);
        why = changes.why ?? "";
        result = [listChanges(changes, BASE), /recently used/.test(why)];
      }),
    );
    return result;
  }
  const BASE = "cluster://p/memcached/";

  it("lists again until no key is missing", async () =>
    assert.deepEqual(await compare(["abc", "ab", "bc"], ["abd", "ad", "bd"]), [["added d", "deleted c"], false]));

  it("asks for each missing key before it reports it as deleted", async () =>
    assert.deepEqual(await compare(["abc", "abc"], ["abd", "ad"]), [["added d", "deleted c"], true]));

  it("reports no key as added that the mark may have missed, and says so", async () => {
    assert.deepEqual(await compare(["abcd", "cd"], ["abc", "abc"]), [["deleted d"], true]);
    assert.match(why, /2 items were skipped\. What the mark could not list may be new/);
  });

  it("reports a key that was written after all that the mark has listed", async () =>
    assert.deepEqual(await compare(["abc", "bc"], ["abcd", "abcd"]), [
      ["added d: It may have existed before: the mark could not list everything."],
      true,
    ]));

  it("takes keys for expired that are missing while nothing moves", async () =>
    assert.deepEqual(await compare(["abx", "a", "b"], ["acx", "ac"], () => 0), [["added c", "deleted b"], false]));
});

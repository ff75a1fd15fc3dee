import assert from "node:assert/strict";
import { child, root } from "../../../src/core/address";
import { SentLog } from "../../../src/core/contract/sent";
import { listDetails } from "../../../src/core/contract/system";
import { english, renderAll } from "../../../src/core/text";
import { memcached } from "../../../src/systems/memcached/system";
import { facts, NEVER, openSystem, say, using } from "../../support/session";
import { answering } from "./fake-server";

const ROOT = root("p", "memcached");

/** Answers as versions before 1.6 do: they have neither `me` nor `mg`. @param list what `lru_crawler metadump all` gives */
function older(version: string, list: string): (line: string) => string {
  const seconds = Math.floor(Date.now() / 1_000);
  return (line) => {
    if (line === "version") return `VERSION ${version}\r\n`;
    if (line === "stats") return `STAT version ${version}\r\nSTAT time ${seconds}\r\nSTAT curr_items 2\r\nEND\r\n`;
    if (line === "gets app:1") return "VALUE app:1 2 5 42\r\nhello\r\nEND\r\n";
    if (line.startsWith("gets ")) return "END\r\n";
    if (line === "lru_crawler metadump all") return list.replaceAll("NOW", `${seconds}`);
    return "ERROR\r\n";
  };
}

/** What 1.5.22 prints, and 1.4.33, which neither tells sizes nor marks the end. */
const LIST =
  "key=app%3A1 exp=-1 la=NOW cas=42 fetch=no cls=1 size=69\nkey=b exp=1 la=NOW cas=43 fetch=no cls=1 size=61\n";
const SHORT = LIST.replace(/ cls=1 size=\d+/g, "");

// No package of these versions can be had for the machines that the tests run on.
describe("Memcached before 1.6, as a fake that answers like it", () => {
  const open = (server: string, sent?: SentLog) =>
    openSystem(memcached, "memcached", { server }, { sent, access: "edit", settings: { delimiter: "" } });

  for (const [version, list, rows] of [
    ["1.5.22", `${LIST}END\r\n`, ["app:1 69 B · no TTL", "b may have expired · 61 B"]],
    ["1.4.33", SHORT, ["app:1 no TTL", "b may have expired"]],
  ] as const) {
    it(`shows what the list of ${version} tells, and reads values by GETS only`, async () => {
      const sent = new SentLog();
      await answering(older(version, list), (server) =>
        using(open(server, sent), async (session) => {
          let page = await session.children(ROOT, { limit: 10 }, NEVER);
          while (page.coverage.gaps[0]) page = await session.children(ROOT, { limit: 10, resume: true }, NEVER);
          const [, ...keys] = page.nodes.map((node) => `${node.label} ${renderAll(listDetails(node), english())}`);
          assert.deepEqual(keys, rows);
          assert.equal(facts(await session.describe(child(ROOT, "app:1"), NEVER))["Time to live"], "no TTL");
          assert.ok(!sent.after(0).some(({ operation }) => operation === "gets"));
          const { bytes, writable } = await session.read(child(ROOT, "app:1"), { offset: 1, length: 3 }, NEVER);
          assert.deepEqual([Buffer.from(bytes).toString(), writable], ["ell", undefined]);
          await assert.rejects(session.read(child(ROOT, "c"), { offset: 0, length: 3 }, NEVER), { code: "notFound" });
          // Whether there is such a key is not known without reading it.
          assert.equal((await session.find(child(ROOT, "c"), NEVER))?.readable, true);
          const replace = { name: "app:1", value: Buffer.from("x") };
          await assert.rejects(Promise.resolve(session.edits?.plan("setKey", [ROOT], replace, NEVER)), {
            code: "invalid",
          });
        }),
      );
    });
  }

  it("says why there is no list", async () => {
    for (const [said, words] of [
      ["ERROR", /requires Memcached 1\.4\.31/],
      ["CLIENT_ERROR lru crawler disabled", /LRU crawler is off/],
      ["ERROR metadump not allowed", /\(-X\)/],
    ] as const)
      await answering(older("1.4.15", `${said}\r\n`), (server) =>
        using(open(server), async (session) => {
          const { nodes, coverage } = await session.children(ROOT, { limit: 10 }, NEVER);
          const [partial] = coverage.gaps;
          assert.deepEqual([nodes.map(({ label }) => label), partial?.state], [["Slab classes"], "final"]);
          assert.match(say(partial?.why), words);
          assert.match(say(partial?.why), /“Go to Key…”/);
        }),
      );
  });
});

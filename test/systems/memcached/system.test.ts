// @needs nothing
import assert from "node:assert/strict";
import { child, formatAddress, root } from "../../../src/core/address";
import type { Page, Session } from "../../../src/core/contract/system";
import { isFailure } from "../../../src/core/failure";
import { namespaceAt } from "../../../src/systems/kit/names/name-address";
import { allowLooking } from "../../../src/systems/memcached/allowed";
import { memcached } from "../../../src/systems/memcached/system";
import { askEverything } from "../../support/contract";
import { NEVER, openSystem, using } from "../../support/session";
import { answering } from "./fake-server";

const ROOT = root("p", "memcached");

const open = (server: string) => openSystem(memcached, "memcached", { server }, {});

describe("Memcached", () => {
  it("is sent what leaves no trace, and nothing else", () => {
    for (const line of ["stats", "lru_crawler metadump all", "me k", "me YSBi b", "mg k v u f t c"])
      assert.ok(allowLooking({ line }));
    const others = [
      "get k",
      "mg k s v",
      "mg k s v u T0",
      "me k\r\nflush_all",
      "set k 0 0 1",
      "stats reset",
      "toString",
      "mg k v u f t c T0",
    ];
    for (const line of [...others, "lru_crawler disable", "stats\n", "version x"])
      assert.throws(() => allowLooking({ line }), { code: "forbidden" }, line);
  });

  it("takes a host with or without its port", () => {
    assert.equal(memcached.check?.({ server: "[::1]:11211" }), undefined);
    assert.equal(memcached.check?.({ server: "http://localhost" })?.field, "server");
    assert.equal(memcached.endpoint({ server: "Cache-1" }), "cache-1:11211");
  });

  it("goes to a key or to all that begin with a prefix", () => {
    const typed = (name: string) => {
      const address = memcached.goTo[0]?.parse(name, ROOT);
      return address && "path" in address ? formatAddress(address) : undefined;
    };
    assert.deepEqual(["app:*", "app:1", ""].map(typed), [
      "cluster://p/memcached/app:/",
      "cluster://p/memcached/app:1",
      undefined,
    ]);
  });

  it("says what is wrong with a server that is not one, hangs up or is not there", async () => {
    await answering(
      () => "HTTP/1.1 400 Bad Request\r\n\r\n",
      (server) => assert.rejects(open(server), { name: "Failure", code: "protocol" }),
    );
    await answering(
      () => undefined,
      (server) => assert.rejects(open(server), { name: "Failure", code: "closed", message: /may require TLS.*SASL/ }),
    );
    for (const greeting of ["AMQP\0\0\x09\x01", "\0\0\0\x05hello", "\x15\x03\x03\0"])
      await answering(
        () => greeting,
        (server) => assert.rejects(open(server), { name: "Failure", code: /^(protocol|tls)$/ }),
      );
    await assert.rejects(open("127.0.0.1:1"), { name: "Failure", code: "refused" });
  });

  it("has a failure for whatever else a server may answer", async () => {
    const addresses = [ROOT, namespaceAt(ROOT, "a:"), child(ROOT, "a"), child(ROOT, ""), child(ROOT, "a b")];
    const slabs = { ...ROOT, path: ["~slabs"] };
    const answers = [
      undefined,
      "END\r\n",
      "\n\n",
      "ERROR\r\n",
      "VA 9999999999 \r\nx",
      "VA 3 t c f\r\nabc\r\n",
      "VA 2 f99999999999999999999 t-99999999999999999999 c99999999999999999999\r\nab\r\n",
      "ME a exp=1 la=1 cas=1 fetch=no cls=1 size=99999999999999999999\r\n",
      "STAT constructor 1\r\nSTAT bytes x\r\nSTAT 1:chunk_size 99999999999999999999\r\nSTAT items:1:__proto__ 1\r\nEND\r\n",
      "key=%zz%41 \r\nEND\r\n",
      "key=a exp=x\nkey=\nkey=%\nkey= exp=-1 la=1\nEND\r\n",
      ...["STAT a ", "key=a ", ""].map((begin) => begin + "x".repeat(100_000)),
      "STAT a 1\r\n".repeat(30_000),
    ];
    for (const other of answers) {
      const good = new Map([
        ["version", "VERSION 1.6.18\r\n"],
        ["stats", "STAT version 1.6.18\r\nEND\r\n"],
      ]);
      const answer = (line: string) => {
        const first = good.get(line);
        good.delete(line);
        return first ?? other;
      };
      let timeout = 60_000;
      await answering(answer, (server) =>
        using(openSystem(memcached, "memcached", { server }, { timeout: () => timeout }), (session) => {
          timeout = 300;
          return askEverything(withDeadlines(session), [...addresses, slabs, child(slabs, "1")], async (call) => {
            await call?.catch((error: unknown) => assert.ok(isFailure(error), String(error)));
          });
        }),
      );
    }
  });

  it("waits for another list to end, and says so if it does not", async () => {
    let asked = 0;
    const busy = "BUSY currently processing crawler request\r\n";
    const answerAfter = (lists: number) => (line: string) => {
      if (line === "version") return "VERSION 1.6.18\r\n";
      if (line === "stats") return "STAT version 1.6.18\r\nEND\r\n";
      if (line.startsWith("me ")) return "EN\r\n";
      return ++asked > lists ? "key=a exp=-1 la=1 cas=1 fetch=no cls=1 size=60\nEND\r\n" : busy;
    };
    const listed = (lists: number, use: (rows: Promise<Page>) => Promise<unknown>) =>
      answering(answerAfter(lists), (server) =>
        using(
          openSystem(memcached, "memcached", { server }, { timeout: lists === 2 ? 60_000 : 3_000 }),
          async (session) => {
            await use(session.children(ROOT, { limit: 10 }, NEVER));
          },
        ),
      );
    await listed(2, async (rows) => assert.equal((await rows).nodes.length, 2));
    await listed(Number.POSITIVE_INFINITY, (rows) => assert.rejects(rows, { name: "Failure", code: "unavailable" }));
  });
});

/** Ends each call as the pool does. */
const withDeadlines = (session: Session): Session => ({
  children: (address, request) => session.children(address, request, AbortSignal.timeout(300)),
  find: (address) => session.find(address, AbortSignal.timeout(300)),
  describe: (address) => session.describe(address, AbortSignal.timeout(300)),
  read: (address, range) => session.read(address, range, AbortSignal.timeout(300)),
  check: () => session.check(AbortSignal.timeout(300)),
  close: () => session.close(),
});

// @needs own:memcached

import assert from "node:assert/strict";
import { connect, type Socket } from "node:net";
import { memcached as memcachedServer, tellMemcached } from "../../../dev/servers/neighbours/memcached";
import { type OwnNeighbour, startOwn } from "../../../dev/servers/neighbours/neighbour";
import { root } from "../../../src/core/address";
import { SentLog } from "../../../src/core/contract/sent";
import { listDetails, type Page, type Session } from "../../../src/core/contract/system";
import { isComplete } from "../../../src/core/coverage";
import { memcached } from "../../../src/systems/memcached/system";
import { NEVER, openSystem, say, using } from "../../support/session";
import { SlowProxy } from "../../support/slow-proxy";
import { eventually } from "../../workbench/eventually";

const ROOT = root("p", "memcached");
const KEYS = 200_000;

describe("a Memcached with many keys", () => {
  let server: OwnNeighbour;

  before(async () => {
    server = await startOwn(memcachedServer);
    const lines = Array.from({ length: KEYS }, (_, index) => `set app:${index % 7}:${index} 0 0 1 noreply\r\nx`);
    await tellMemcached(server.port, lines);
  });

  after(() => server?.stop());

  const open = (settings: Readonly<Record<string, number>> = {}, sent?: SentLog, port = server.port) =>
    openSystem(memcached, "memcached", { server: `127.0.0.1:${port}` }, { settings, sent, timeout: 30_000 });
  const isListing = async () =>
    /lru_crawler_running (\d)/.exec(await tellMemcached(server.port, ["stats"]))?.[1] === "1";

  async function whole(session: Session, first: Page): Promise<Page> {
    let page = first;
    while (page.coverage.gaps[0]?.state === "scanning")
      page = await session.children(ROOT, { limit: 10, resume: true }, NEVER);
    return page;
  }

  it("shows some of them at once, and then all", async () => {
    // The scan continues while the first names are sorted, and could end before them on loopback.
    const proxy = await new SlowProxy(server.port).start();
    proxy.rate = 500_000;
    await using(open({}, undefined, proxy.port), async (session) => {
      const first = await session.children(ROOT, { limit: 10 }, NEVER);
      proxy.rate = Number.POSITIVE_INFINITY;
      assert.match(say(first.coverage.gaps[0]?.why), /^Scanned [\d,]+ of about 200,000 keys$/);
      assert.equal(first.nodes[1]?.label, "app:");
      assertAll(await whole(session, first));
    }).finally(() => proxy.stop());
  });

  it("pauses at the limit, and begins again where the user goes on", async () => {
    await using(open({ scanLimit: 50_000 }), async (session) => {
      const paused = await whole(session, await session.children(ROOT, { limit: 10 }, NEVER));
      assert.equal(paused.coverage.gaps[0]?.state, "resume");
      await eventually("the end of the list", isListing, (listing) => !listing);
      const page = await session.children(ROOT, { limit: 10, resume: true }, NEVER);
      assertAll(await whole(session, page));
    });
  });

  it("leaves no list behind that nobody reads, and holds up nobody meanwhile", async () => {
    const sent = new SentLog();
    await using(open({}, sent), async (session) => {
      await session.children(ROOT, { limit: 10 }, NEVER);
      // Nobody asks for more. A server that waits for its reader would answer neither this program nor some of the clients.
      const clients = Array.from({ length: 8 }, () => connect(server.port, "127.0.0.1"));
      const answers = clients.map((client) => answerTo(client, "lru_crawler metadump all\r\n"));
      for (const answer of await Promise.all(answers)) assert.match(answer, /^(BUSY|key=)/);
      for (const client of clients) client.destroy();
      await eventually("the end of the list", isListing, (listing) => !listing);
    });
    assert.ok(sent.after(0).some(({ operation }) => operation === "lru_crawler metadump all"));
  });
});

/** The server leaves out what is in use at that moment, also by its own thread that sorts items. */
function assertAll({ nodes, coverage }: Page): void {
  const [, keys = ""] = /^(?:≥ )?([\d,]+) keys$/.exec(say(listDetails(nodes[1])[0])) ?? [];
  const count = Number(keys.replaceAll(",", ""));
  assert.ok(count > KEYS * 0.99 && count <= KEYS, keys);
  assert.equal(isComplete(coverage), count === KEYS);
  assert.equal(count + (coverage.gaps[0]?.amount?.count ?? 0), KEYS);
}

async function answerTo(client: Socket, request: string): Promise<string> {
  client.on("error", () => {});
  client.write(request);
  for await (const chunk of client) return chunk.toString("latin1");
  return "";
}

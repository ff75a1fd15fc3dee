import assert from "node:assert/strict";
import { Keyspaces } from "../../../src/systems/kit/names/keyspaces";
import { WriteCounters } from "../../../src/systems/memcached/tree/write-counters";
import { NEVER } from "../../support/session";

describe("the scans of a followed database", () => {
  let now = 0;

  beforeEach(() => {
    performance.now = () => ++now;
  });

  afterEach(() => Reflect.deleteProperty(performance, "now"));

  /** A database that claims to have `keys` keys. */
  async function follow(keys: number) {
    const server = { keys, writes: 0, scans: 0 };
    const stamp = () => ({ keys: server.keys, writes: `${server.writes}` });
    const scan = async () => ({ cursor: "0", items: [Buffer.from(`${server.scans++}`)] });
    const keyspaces = new Keyspaces(() => ({
      sources: async () => [{ scan, size: async () => server.keys }],
      stamp: async () => stamp(),
      topology: async () => "",
      limit: 200_000,
    }));
    let last = { revision: "", isOutdated: false };
    const scansAfterWrite = async (seconds: number) => {
      const before = server.scans;
      now += seconds * 1_000;
      server.writes++;
      keyspaces.probe(new Map([[0, stamp()]]));
      const revision = keyspaces.namesRevision(0);
      const { listedAt } = await keyspaces.names(0, { isPoll: true }, NEVER);
      assert.equal(listedAt === undefined, server.scans > before);
      const isOutdated = listedAt !== undefined;
      assert.equal(revision === last.revision, isOutdated && last.isOutdated);
      last = { revision, isOutdated };
      return server.scans > before;
    };
    await scansAfterWrite(0);
    return { server, keyspaces, scansAfterWrite };
  }

  it("follow each write to 50,000 keys", async () => {
    assert.ok(await (await follow(50_000)).scansAfterWrite(0));
  });

  it("are rare for a larger one, unless its size changes or it is edited", async () => {
    const { server, keyspaces, scansAfterWrite } = await follow(100_000);
    assert.deepEqual([await scansAfterWrite(60), await scansAfterWrite(60)], [false, true]);
    server.keys++;
    assert.deepEqual([await scansAfterWrite(4), await scansAfterWrite(8)], [false, true]);
    keyspaces.forget(0);
    assert.deepEqual([await scansAfterWrite(0), await scansAfterWrite(0)], [true, false]);
  });

  it("follow an expiry that Memcached does not count", () => {
    const counters = new WriteCounters();
    const at = (time: string) =>
      counters.stamp(new Map(Object.entries({ time, curr_items: "2", total_items: "2" })))?.writes;
    counters.noteExpiries(Buffer.from("key=a exp=-1 la=1\nkey=b exp=50 la=1\n"));
    assert.equal(at("10"), at("49"));
    assert.notEqual(at("49"), at("51"));
    assert.equal(at("52"), at("99"));
  });
});

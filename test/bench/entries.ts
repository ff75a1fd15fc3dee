// The first rows of a very large hash, against those of a small one.
import assert from "node:assert/strict";
import { EntryList, PAGE_ROWS } from "../../src/features/entries/entry-list";
import { allEntries } from "../systems/redis/entries/read-entries";
import { keyAt, withSession } from "../systems/redis/opened";
import { ownServer, writer } from "../systems/redis/own-server";
import { median, tenths, thousandths, timed } from "./figures";

const MAX_RATIO = 1.5;
const WARM_UP = 10;
const SMALL = 1_000;

export async function run({ smoke }: { readonly smoke: boolean }): Promise<object> {
  const [fields, rounds] = smoke ? [5_000, 3] : [1_000_000, 101];
  const server = await ownServer([], "bench-entries");
  const client = writer(server);
  try {
    for (let first = 0; first < fields; first += SMALL) {
      const pairs = Array.from({ length: SMALL }, (_, n) => [`user:${first + n}`, `{"plan":"free","n":${n}}`]).flat();
      await client.hset("large", ...pairs);
      if (first === 0) await client.hset("small", ...pairs);
    }
    return await withSession({ url: server.url }, {}, async (session) => {
      const source = session.entries ?? assert.fail();
      const firstRows = (key: string) =>
        new Promise<void>((resolve, reject) => {
          const list = new EntryList(
            (request, signal) => source.read(keyAt(0, key), request, signal),
            ({ status, snapshot, failure }) => {
              if (failure) reject(failure);
              else if (status === "done" && Number(snapshot?.entries.length) >= PAGE_ROWS) resolve();
            },
          );
          list.set({ paused: false });
        });
      const [small, large]: [number[], number[]] = [[], []];
      for (let round = 0; round < WARM_UP + rounds; round++) {
        small.push((await timed(() => firstRows("small"))).ms);
        large.push((await timed(() => firstRows("large"))).ms);
      }
      const [smallMs, largeMs] = [median(small.slice(WARM_UP)), median(large.slice(WARM_UP))];
      const found = await timed(() => allEntries(session, "large", { find: `:${fields - 1}` }));
      assert.equal(found.result.length, 1);
      const bare = await timed(async () => {
        let cursor = "0";
        do [cursor] = await client.hscan("large", cursor, "MATCH", `*:${fields - 1}*`, "COUNT", 1_000);
        while (cursor !== "0");
      });
      return {
        fields,
        smallMs: tenths(smallMs),
        largeMs: tenths(largeMs),
        ratio: thousandths(largeMs / smallMs),
        maxRatio: MAX_RATIO,
        findMs: tenths(found.ms),
        bareScanMs: tenths(bare.ms),
      };
    });
  } finally {
    client.disconnect();
    await server.stop();
  }
}

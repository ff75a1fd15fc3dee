import assert from "node:assert/strict";
import { type Address, formatAddress, root } from "../../../src/core/address";
import { isFailure } from "../../../src/core/failure";
import { english, render } from "../../../src/core/text";
import type { MarkOptions } from "../../../src/features/changes/mark";
import { takeMark } from "../../../src/observer/changes/take-mark";
import { createObserver } from "../../../src/observer/observer";
import { checkConsent, readRunPlace } from "../../../src/observer/runs/run-places";
import { redis } from "../../../src/systems/redis/system";
import { NEVER } from "../../support/session";
import { testHost } from "../test-host";

describe("what a launch may mark", () => {
  const connections = [{ system: "redis", url: "redis://localhost:1" }];
  const sources = [
    {
      origin: "user" as const,
      value: [
        { name: "My Shop", connections },
        { name: "live", production: true, connections },
      ],
    },
    { origin: "workspace" as const, value: [{ name: "cloned", connections }] },
  ];
  const calls: string[] = [];
  const record = (call: string) => async (): Promise<never> => {
    calls.push(call);
    throw new Error(call);
  };
  const observer = createObserver(
    testHost({
      sources: (setting) => (setting === "profiles" ? sources : []),
      consent: { load: () => [], store: async () => {}, ask: record("ask") },
    }),
    [{ ...redis, open: record("open") }],
  );
  const read = (entry: string) => {
    const place = readRunPlace(observer, entry);
    return isFailure(place) ? place.code : formatAddress(place);
  };
  const listGaps = async (place: Address, options: Partial<MarkOptions>) => {
    const mark = await takeMark(observer, [place], { allowTrace: () => false, timeLimit: 3_000, ...options }, NEVER);
    return mark.coverage.gaps.map(({ why }) => render(why, english())).join();
  };

  it("is a profile, a place in it, or an address", () => {
    assert.deepEqual(readRunPlace(observer, "My Shop"), root("my-shop", ""));
    for (const entry of ["My Shop/redis/2/a:/", "my-shop/redis/2/a:/", "cluster://my-shop/redis/2/a:/"])
      assert.equal(read(entry), "cluster://my-shop/redis/2/a:/");
    assert.equal(read("unknown/redis"), "notFound");
  });

  it("is never in a production profile", () => {
    assert.deepEqual(["live", "live/redis/0", "cluster://live/redis"].map(read), Array(3).fill("forbidden"));
  });

  it("has a gap for a connection without consent, which is neither opened nor asked about", async () => {
    const gaps = await listGaps(root("cloned", "redis"), { refuse: (place) => checkConsent(observer, place) });
    assert.match(gaps, /you have not allowed it to connect/);
    assert.deepEqual(calls, []);
    assert.equal(checkConsent(observer, root("my-shop", "redis")), undefined);
  });

  it("is not read once the time is up, since the program is running by then", async () => {
    assert.match(await listGaps(root("my-shop", "redis"), { timeSpent: 3_000 }), /within 3 s/);
    assert.deepEqual(calls, []);
  });
});

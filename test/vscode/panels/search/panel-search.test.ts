import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { root } from "../../../../src/core/address";
import { coverageOf, IN_PROGRESS } from "../../../../src/core/coverage";
import { Failure } from "../../../../src/core/failure";
import { verbatim } from "../../../../src/core/text";
import { parsePartitions, parsePosition } from "../../../../src/vscode/panels/search/panel-search";
import { Listener } from "../../../systems/redis/channels/listener";

describe("a search that fails when it is continued", () => {
  it("keeps the time at which its results were read", async () => {
    const search = async (_: unknown, { cursor }: { cursor?: string }) => {
      if (cursor) throw new Failure({ code: "refused", what: verbatim("Refused.") });
      const read = { records: 0, bytes: 0 };
      const coverage = coverageOf(0, IN_PROGRESS);
      return {
        hits: [],
        searched: [],
        progress: verbatim(""),
        coverage,
        read,
        cursor: "1",
        state: "paused",
        why: verbatim("Paused."),
      };
    };
    const listener = new Listener({ search: { search } } as never, root("p", "redis"), { live: false });
    await listener.says(/Paused/);
    const readAt = listener.panel.state.snapshot?.takenAt;
    await sleep(5);
    listener.panel.more("cluster://p/redis");
    await listener.says(/Refused/);
    assert.ok(readAt);
    assert.equal(listener.panel.state.snapshot?.takenAt, readAt);
    listener.panel.dispose();
  });
});

describe("a list of partitions", () => {
  it("has numbers and ranges, each once", () => {
    assert.deepEqual(parsePartitions("0, 3-5,4"), [0, 3, 4, 5]);
    assert.equal(parsePartitions("  "), undefined);
  });

  it("is refused with a way out if it cannot be read", () => {
    for (const typed of ["a", "5-3", "0-999999999", "1,,2"])
      assert.throws(() => parsePartitions(typed), /0, 3-5/, typed);
  });
});

describe("a typed bound of a search", () => {
  it("is read in the zone of the rows", () => {
    for (const at of ["2027-05-06T18:00", "2027年5月6日 18：00", "May 6, 2027, 6:00:00 PM", "2027-05-06 10:00 UTC"])
      assert.deepEqual(parsePosition({ at }, "Asia/Shanghai"), { time: Date.UTC(2027, 4, 6, 10) }, at);
    assert.deepEqual(parsePosition({ offset: "12,345" }, "UTC"), { offset: 12_345n });
  });

  it("is an error if it is invalid", () => {
    assert.throws(() => parsePosition({ at: "05/06/2027" }, "UTC"), /is not a time/);
    for (const offset of ["-1", "1,5", "9".repeat(19)])
      assert.throws(() => parsePosition({ offset }, "UTC"), /not an offset/);
  });
});

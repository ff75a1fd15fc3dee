import assert from "node:assert/strict";
import { countErrors } from "../../../src/systems/redis/changes/error-counters";
import type { Opened } from "../../../src/systems/redis/client/connect";
import { NEVER } from "../../support/session";

/** A server with these responses to INFO server, commandstats and errorstats. */
function openFake(...sections: string[]): Opened {
  const node = { hostPort: "fake:1", batchBriefly: async () => sections.map((section) => Buffer.from(section)) };
  return { deployment: { nodes: async () => [node] }, identity: { tells: true }, home: 0 } as unknown as Opened;
}

const LPUSH = "# Commandstats\r\ncmdstat_lpush:calls=9,usec=1,usec_per_call=0.11";

describe("the error counters of Redis", () => {
  it("are unknown before 6.2, which responds to an unknown section with nothing", async () =>
    assert.equal(await countErrors(openFake("run_id:a", LPUSH, ""), undefined, NEVER), undefined));

  it("of a replica that was promoted are not taken for those of the run", async () => {
    const open = (runId: string, failed: number) =>
      openFake(`run_id:${runId}\r\nuptime_in_seconds:86400`, `${LPUSH},failed_calls=${failed}`, "# Errorstats");
    const mark = await countErrors(open("a", 0), undefined, NEVER);
    assert.equal((await countErrors(open("a", 7), mark?.cursor, NEVER))?.failed[0]?.count, 7);
    const promoted = await countErrors(open("b", 7), mark?.cursor, NEVER);
    assert.deepEqual([promoted?.failed, promoted?.isWhole], [[], false]);
  });
});

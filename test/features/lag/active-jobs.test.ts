import assert from "node:assert/strict";
import { root } from "../../../src/core/address";
import type { Job, JobQueueSample } from "../../../src/core/contract/job-queues";
import { Failure } from "../../../src/core/failure";
import { text } from "../../../src/core/text";
import { ActiveJobs, type ReadJobs } from "../../../src/features/lag/active-jobs";
import { LIMITS } from "../../../src/features/lag/facts";
import { toJobRow } from "../../../src/features/lag/job-rows";
import { NEVER, say } from "../../support/session";
import { MINUTE, Scenario, SECOND } from "./scenario";

const address = root("p", "redis");

const queue = (id: string): JobQueueSample => ({
  ...{ id, db: 0, library: "Celery", prefix: "", name: id, address },
  ...{ waiting: 0, active: 1, workers: [{ name: "worker" }] },
});

const job = (id: string, more: Partial<Job> = {}): Job => ({ id, state: "active", address, ...more });

/** Returns a function that refreshes some queues after a time, and returns their verdicts. */
function follow(read: ReadJobs, queues = [queue("mail")]) {
  const [scenario, active] = [new Scenario(), new ActiveJobs(LIMITS)];
  return async (after: number) => {
    await active.update({ takenAt: scenario.now + after, queues, missing: [] }, read, NEVER);
    const rows = queues.map((one) => toJobRow({ ...one, ...active.getFigures(one) }));
    const { groups } = await scenario.take(after, rows);
    return groups.map(({ verdict }) => `${verdict.state}: ${say(verdict.caveat ?? verdict.text)}`);
  };
}

describe("the active jobs of a queue", () => {
  const [WELL, UNREAD] = [/^OK: Caught up/, /^OK: Not all active jobs were read/];

  it("make it SILENT while one without a start time stays for 5 minutes", async () => {
    let id = "1";
    const refresh = follow(async () => ({ jobs: [job(id)] }));
    for (const after of [0, 4 * MINUTE]) assert.match(`${await refresh(after)}`, WELL);
    assert.deepEqual(await refresh(MINUTE), ["SILENT: A job has been active for at least 5 min."]);
    id = "2";
    assert.match(`${await refresh(SECOND)}`, WELL);
  });

  it("make it SILENT at once if one has lost its worker", async () => {
    const refresh = follow(async () => ({ jobs: [job("1"), job("2", { isAbandoned: true })] }));
    assert.deepEqual(await refresh(0), ["SILENT: 1 active job has lost its worker."]);
  });

  it("leave a caveat if they cannot all be read", async () => {
    assert.match(`${await follow(async () => ({ jobs: [job("1")], cursor: "next" }))(0)}`, UNREAD);
    const denied = new Failure({ code: "denied", what: text("Denied.") });
    assert.match(`${await follow(() => Promise.reject(denied))(0)}`, UNREAD);
  });

  it("are read for ten queues in a refresh, and for each only every 30 s", async () => {
    let reads = 0;
    const refresh = follow(
      async () => ({ jobs: [job(`${++reads}`)] }),
      Array.from({ length: 12 }, (_, at) => queue(`queue-${at}`)),
    );
    const counts = [];
    for (const after of [0, 5, 5, 20])
      counts.push([(await refresh(after * SECOND)).filter((one) => UNREAD.test(one)).length, reads].join());
    assert.deepEqual(counts, ["2,10", "0,12", "0,12", "0,22"]);
  });
});

import assert from "node:assert/strict";
import * as fc from "fast-check";
import { child, root } from "../../../../../src/core/address";
import type { LoggedRecord, LogSource } from "../../../../../src/core/contract/log-changes";
import { findRootCause } from "../../../../../src/core/frameworks/stack-traces";
import { FAILED_WORK } from "../../../../../src/features/changes/checks/failed-work";
import { recheckTasks } from "../../../../../src/features/changes/checks/failed-work/failed-task";
import { takeLogMark } from "../../../../../src/features/changes/marks/log-mark";
import { startReading } from "../../../../../src/features/changes/marks/reading";
import { getChangesHost } from "../../../../../src/observer/changes/changes-host";
import { createObserver } from "../../../../../src/observer/observer";
import { screenFinding } from "../../../../../src/observer/operations/screen-changes";
import { loadRecords } from "../../../../core/frameworks/recording/recorded";
import { testHost } from "../../../../observer/test-host";
import { NEVER } from "../../../../support/session";
import { times, toSentences } from "../../rules/sample-changes";

const plain = createObserver(testHost());
const host = { ...getChangesHost(plain), getDecoder: async () => plain.createDecoder("p") };

/** Marks a cluster without topics, and compares it with one that has these records. */
async function replay(name: string, records: readonly LoggedRecord[]) {
  const top = root("p", "kafka");
  const end = BigInt(records.length);
  const topic = {
    name,
    address: child(top, "topics", name),
    partitions: new Map([[0, { start: 0n, stable: end, end }]]),
  };
  const log: LogSource = {
    kind: "log",
    listTopics: async (_, isMark) => ({ topics: isMark ? [] : [topic], otherTopics: [] }),
    read: async () => ({ records, transactionEnds: [], gaps: [], next: end }),
  };
  const reading = startReading({}, 10_000, NEVER);
  const mark = await takeLogMark(top, (signal, call) => call(log, signal), reading);
  return { host, mark, items: (await mark.compare(reading)).changes, signal: NEVER };
}

async function find(topic: string, records: readonly LoggedRecord[] = loadRecords(topic)) {
  const { mark, items } = await replay(topic, records);
  const results = FAILED_WORK.map(async ({ check }) =>
    (await check.start(host, mark, NEVER))({ changes: items, isPaused: false, signal: NEVER }),
  );
  return (await Promise.all(results)).flatMap(({ findings }) => findings);
}

const toRecords = (value: unknown, length = 1): LoggedRecord[] =>
  times(length, (at) => ({
    offset: BigInt(at),
    key: null,
    value: Buffer.from(JSON.stringify(value)),
    headers: [],
    isHeldBack: false,
  }));

describe("a dead letter in Kafka", () => {
  it("has the root cause that Spring, Streams or Connect has stored", async () => {
    assert.deepEqual(toSentences(await find("refunds-dlt")), [
      "refunds-dlt has 2 new dead letters. Error: IllegalStateException: card declined",
    ]);
    assert.match(toSentences(await find("lines.errors")).join(), /Error: SerializationException: Size of data/);
    assert.match(
      toSentences(await find("skipped")).join(),
      /^skipped has a new .* JsonParseException: Unrecognized token/,
    );
  });

  it("is neither a retry nor a letter that was sent back", async () => {
    for (const topic of ["bookings", "bookings-retry", "refunds-again"]) assert.deepEqual(await find(topic), []);
    assert.deepEqual(await find("copy", loadRecords("skipped")), []);
  });

  it("needs no error under a name that says so, and is counted beyond what is read", async () => {
    for (const topic of [
      "orders.DLT",
      "dlq.orders",
      "ordersDeadLetterQueue",
      "orders-retry-dlt",
      "orders.dlq.v1",
      "orders.dead",
    ])
      assert.deepEqual(toSentences(await find(topic, toRecords({ id: 7 }, 300))), [
        `${topic} has 300 new dead letters.`,
      ]);
    for (const topic of ["dlq-demo.orders", "orders.dlx.retry.5s", "deadlines", "cache.invalid", "orders.failed"])
      assert.deepEqual(await find(topic, toRecords({ id: 7 })), [], topic);
  });

  it("is told from a business event by its envelope", async () => {
    for (const value of [
      { error: "no such user" },
      { error: { message: "no such user" } },
      { reason: "no such user", original: {} },
    ])
      assert.match(toSentences(await find("orders.failed", toRecords(value))).join(), /Error: no such user$/);
    for (const value of [{ reason: "card declined", attempts: 1 }, { error: "insufficient_funds" }, { error: null }])
      assert.deepEqual(await find("payments.failed", toRecords(value)), []);
    assert.deepEqual(await find("failed-logins", toRecords({ error: "wrong password" })), []);
  });

  it("keeps its error from agents", async () => {
    const [finding = assert.fail()] = await find("orders.dlq", toRecords({ error: "bad password canary-7" }));
    assert.match(JSON.stringify(finding.text), /canary/);
    assert.doesNotMatch(JSON.stringify(screenFinding({ isHidden: () => false }, finding)), /canary/);
  });
});

describe("a failed Connect task", () => {
  const statuses = loadRecords("etl-c");
  const last = statuses.find(({ value }) => `${value}`.includes('"FAILED"')) ?? assert.fail();
  const toState = (state: string) => ({
    ...last,
    offset: 999n,
    value: Buffer.from(`${last.value}`.replace("FAILED", state)),
  });

  it("has its root cause, except for agents", async () => {
    const findings = await find("etl-c", [...statuses, toState("UNASSIGNED")]);
    assert.deepEqual(
      findings.map(({ rule, subject }) => [rule, subject]),
      [["failed-task", "strict"]],
    );
    assert.match(
      toSentences(findings).join(),
      /^Task 0 of the connector strict has failed. Error: JsonParseException: Unrecognized token 'line'/,
    );
    assert.doesNotMatch(JSON.stringify(findings.map((one) => screenFinding({ isHidden: () => false }, one))), /token/);
  });

  it("is gone when it runs again or is deleted, but not when others run", async () => {
    const [finding = assert.fail()] = await find("etl-c");
    for (const later of [toState("RUNNING"), { ...last, offset: 999n, value: null }]) {
      assert.deepEqual(await find("etl-c", [...statuses, later]), []);
      assert.equal(await recheckTasks(finding, await replay("etl-c", [later])), false);
    }
    assert.equal(await recheckTasks(finding, await replay("etl-c", statuses.slice(0, 4))), undefined);
  });
});

describe("the root cause of a stack trace", () => {
  it("is found for Python and JavaScript", () => {
    const python = `Traceback (most recent call last):\n  File "w.py", line 3, in <module>\n    job["to"]\nKeyError: 'to'\n`;
    assert.equal(findRootCause(python), "KeyError: 'to'");
    assert.equal(findRootCause(new TypeError("no total").stack ?? ""), "TypeError: no total");
  });

  it("is a part of one line of any text", async () => {
    const part = fc.oneof(
      fc.string(),
      fc.constantFrom("\n", "\nCaused by: ", " ---> ", "Traceback (most recent call last):", "a.B:"),
    );
    await fc.assert(
      fc.property(fc.array(part), (parts) =>
        parts
          .join("")
          .split("\n")
          .some((line) => line.includes(findRootCause(parts.join("")))),
      ),
    );
  });
});

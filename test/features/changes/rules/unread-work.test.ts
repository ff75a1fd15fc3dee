import assert from "node:assert/strict";
import { root } from "../../../../src/core/address";
import type {
  HostTraffic,
  QueueCounters,
  QueueTraffic,
  StreamProgress,
} from "../../../../src/core/contract/queue-progress";
import { inSlices } from "../../../../src/core/deadline";
import { compareHosts } from "../../../../src/features/changes/rules/unread-work/host-run";
import { isQueueStillBehind, judgeQueueRun } from "../../../../src/features/changes/rules/unread-work/queues";
import { judgeStreamRun, listStreamRuns } from "../../../../src/features/changes/rules/unread-work/stream-groups";
import { findUnrouted, isStillUnrouted } from "../../../../src/features/changes/rules/unread-work/unrouted";
import { NEVER } from "../../../support/session";

const address = root("p", "server");

const queue = (
  name: string,
  ready: number,
  counters: Partial<QueueCounters> = {},
  more: Partial<QueueTraffic> = {},
): QueueTraffic => ({
  ...{ address, name, ready, unacknowledged: 0, consumers: 0, hasDeadLetterExchange: false },
  counters: { published: 0, delivered: 0, redelivered: 0, acknowledged: 0, taken: 0, ...counters },
  ...more,
});
const exchange = (name: string, type: string, received = 0, routed = 0, hasBindings = false) => ({
  name,
  type,
  received,
  routed,
  hasBindings,
});
const host = (
  queues: HostTraffic["queues"],
  exchanges: HostTraffic["exchanges"] = [],
  unroutable = 0,
): HostTraffic => ({ address, name: "/", queues, exchanges, unroutable });
const handled = (published: number, done = published) => ({ published, delivered: done, acknowledged: done });
const compare = (now: HostTraffic, before?: HostTraffic) => inSlices(compareHosts(before, now), NEVER);

describe("unread work in RabbitMQ", () => {
  // The counters of RabbitMQ 3.10 after Celery 5.7 has done five tasks, and held a sixth that is due in an hour.
  const invoices = queue("invoices", 1, { published: 6, delivered: 6, acknowledged: 5 });
  const celery = [
    exchange("", "direct", 14, 14),
    exchange("celery.pidbox", "fanout", 1),
    exchange("celeryev", "topic", 2, 2),
    ...["invoices", "reports", "reply.celery.pidbox"].map((name) => exchange(name, "direct")),
  ];
  const reports = queue("reports", 3, { published: 3 });
  const leftover = host([queue("mail", 3, { published: 3 })]);

  const RUNS: Record<string, [expected: string, now: HostTraffic, before?: HostTraffic]> = {
    "a correct run of Celery": ["", host([invoices], celery, 1)],
    "Celery when the server has lost the worker's counts": [
      "",
      host([queue("invoices", 1, { published: 5 })], celery, 1),
    ],
    "tasks in a queue that Celery does not serve": ["unconsumed reports", host([invoices, reports], celery, 1)],
    "tasks without any worker": ["", host([invoices, reports], celery, 1), host([invoices], celery, 1)],
    "the output of a task": ["", host([invoices, queue("receipts", 5, { published: 5 })], celery, 1)],
    "a live consumer": [
      "",
      host([queue("mail", 4, { published: 5, delivered: 1 }, { consumers: 1, unacknowledged: 1 })]),
    ],
    "a backlog that stays as it was": ["", host([queue("mail", 3, handled(8, 5))]), leftover],
    "no acknowledgements after a purge": [
      "unacknowledged mail",
      host([queue("mail", 3, { published: 6, delivered: 3 })]),
      leftover,
    ],
    "a retry that has come back": [
      "",
      host([
        queue("mail", 1, { ...handled(5, 4), delivered: 5 }, { hasDeadLetterExchange: true }),
        queue("wait", 0, {}, { hasDeadLetterExchange: true }),
      ]),
    ],
    "a consumer that has died": ["unconsumed mail", leftover, host([queue("mail", 0, {}, { consumers: 1 })])],
    "a consumer of a misspelled queue": ["unconsumed reports", host([reports, queue("reprots", 0)])],
    "an unused shard": ["", host([queue("mail-1", 3, { published: 3 }), queue("mail-2", 0)])],
    "events without subscribers": ["", host([], [exchange("events", "topic", 5)], 5)],
    "a forgotten binding": ["unrouted events", host([queue("mail", 0)], [exchange("events", "topic", 5)], 5)],
    "a loss beside several bindings": ["unrouted events", host([], [exchange("events", "topic", 5, 8, true)], 1)],
    "a queue that does not exist": ["unrouted /", host([], [exchange("", "direct", 5, 5)], 5)],
    "delayed messages": ["", host([], [exchange("later", "x-delayed-message", 5, 0, true)], 5)],
  };
  for (const [name, [expected, now, before]] of Object.entries(RUNS))
    it(`reports ${expected || "nothing"} for ${name}`, async () => {
      const run = await compare(now, before);
      const findings = [...findUnrouted(run), ...run.queues.flatMap((one) => judgeQueueRun(one, run) ?? [])];
      assert.equal(findings.map(({ rule, subject }) => `${rule} ${subject}`).join(), expected);
    });

  it("keeps a finding until the old messages are done", async () => {
    const later = [leftover, host([queue("mail", 1, handled(3, 2))]), host([queue("mail", 2, handled(5, 3))])];
    const runs = await Promise.all(later.map((now) => compare(now, leftover)));
    assert.deepEqual(
      runs.flatMap(({ queues }) => queues.map(isQueueStillBehind)),
      [true, true, false],
    );
  });

  it("knows that messages are routed only after further ones", async () => {
    const lost = host([], [exchange("shop", "direct", 5)], 5);
    const finding = findUnrouted(await compare(lost))[0] ?? assert.fail();
    assert.equal(isStillUnrouted(finding, await compare(lost, lost)), undefined);
    assert.equal(
      isStillUnrouted(finding, await compare(host([], [exchange("shop", "direct", 10, 5)], 5), lost)),
      false,
    );
  });
});

describe("a stream entry that was already pending at the mark", () => {
  const timing = { elapsed: 50, hasEnded: true };
  function judge(deliveries: number, idle: number): string[] {
    const group = { name: "mail", consumers: 1, lastDelivered: 1n, isPlaced: false, undelivered: 0n, isExact: true };
    const hold = (entry: { idle: number; deliveries: number }) => ({
      address,
      name: "jobs",
      length: 1n,
      added: 1n,
      first: 1n,
      clients: [],
      groups: [{ ...group, pending: 1n, entries: [{ id: 1n, label: "0-1", ...entry }] }],
    });
    return listStreamRuns(hold({ idle: 1_000, deliveries: 3 }), hold({ idle, deliveries }))
      .flatMap((run) => judgeStreamRun(run, timing) ?? [])
      .map((verdict) => ("rule" in verdict ? verdict.rule : "gap"));
  }

  it("is left alone if the run did not get it", () => assert.deepEqual(judge(3, 1_050), []));
  it("is reported if the run got it again, however late the server lists it", () =>
    assert.deepEqual(judge(4, 300), ["unacknowledged"]));
  it("is reported if the run claimed it with JUSTID, which counts no delivery", () =>
    assert.deepEqual(judge(3, 20), ["unacknowledged"]));
});

describe("a pending stream entry after the program's end", () => {
  function judge(before: StreamProgress["clients"], now: StreamProgress["clients"]): string {
    const idle = {
      name: "mail",
      consumers: 1,
      lastDelivered: 1n,
      isPlaced: false,
      undelivered: 1n,
      isExact: true,
      pending: 0n,
      entries: [],
    };
    const holding = {
      ...idle,
      lastDelivered: 2n,
      undelivered: 0n,
      pending: 1n,
      entries: [{ id: 2n, label: "0-2", idle: 10, deliveries: 1 }],
    };
    const stream = { address, name: "jobs", length: 2n, added: 2n, first: 1n };
    return listStreamRuns(
      { ...stream, groups: [idle], clients: before },
      { ...stream, groups: [holding], clients: now },
    )
      .flatMap((run) => judgeStreamRun(run, { elapsed: 5_000, hasEnded: true }) ?? [])
      .map((verdict) => ("rule" in verdict ? verdict.rule : "gap"))
      .join();
  }
  const other = { age: 60_000, isReader: false, isBlocked: false };
  const waiting = { ...other, isReader: true, isBlocked: true };

  it("is reported beside an unrelated client", () => assert.equal(judge([other], [other]), "unacknowledged"));
  it("is left to a worker that is busy now", () => assert.equal(judge([waiting], [other]), ""));
  it("is left to a worker that the program has started", () => assert.equal(judge([], [{ ...other, age: 2_000 }]), ""));
  it("is unchecked if clients cannot be listed", () => assert.equal(judge(undefined, undefined), "gap"));
});

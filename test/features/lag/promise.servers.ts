// @needs own:redis own:kafka own:rabbitmq
// The promise of Consumer Lag, on every system that offers it: work that does not move is not OK, and work that moves is.

import assert from "node:assert/strict";
import { setTimeout } from "node:timers/promises";
import { checkLag } from "../../../src/cli/verdicts";
import { SessionPool } from "../../../src/connections/session-pool";
import { root } from "../../../src/core/address";
import type { GroupSample, LagKind } from "../../../src/core/contract/lag";
import type { Access, Session, System, Values } from "../../../src/core/contract/system";
import type { LagSnapshot, VerdictState } from "../../../src/features/lag/snapshot";
import { findInGroups, findInJobs } from "../../../src/features/trouble/findings";
import { LagService } from "../../../src/observer/monitors/lag-service";
import { apiLag } from "../../../src/observer/operations/lag";
import { systems } from "../../../src/systems/index";
import { testHost } from "../../observer/test-host";
import { TIMEOUT_MS } from "../../support/eventually";
import { NEVER } from "../../support/session";
import { TEST_SERVERS, type TestQueue, type TestServer } from "./promise-queues";
import { SECOND, START } from "./scenario";

/** Seven minutes in steps of 30 s. Editing is allowed after two minutes, which must not restart any measurement. */
const [STEP, STEPS, EDITING_STEP] = [30 * SECOND, 14, 4];

/** Sets a queue up, and returns what happens to it in each step. */
type Story = (queue: TestQueue) => Promise<((step: number) => Promise<void>) | undefined>;

const hang =
  (items: number): Story =>
  async (queue) => {
    await queue.add(items);
    await queue.start(2);
    return undefined;
  };

const loseOneOfTwo =
  (how: "hangs" | "dies"): Story =>
  async (queue) => {
    await queue.add(2);
    const [first, second] = [await queue.start(2), await queue.start(2)];
    await queue.add(3);
    if (how === "dies") await first.die();
    return () => queue.add(3).then(() => second.finish(3));
  };

const STORIES = {
  hangs: hang(10),
  "hangs-with-all": hang(2),
  "one-hangs": loseOneOfTwo("hangs"),
  "one-dies": loseOneOfTwo("dies"),
  nobody: (queue) => queue.add(10).then(() => undefined),
  async steady(queue) {
    await queue.add(3);
    const consumer = await queue.start(2);
    return () => queue.add(3).then(() => consumer.finish(3));
  },
  /** A batch of five items, each of which takes two minutes. */
  async slow(queue) {
    await queue.add(5);
    const consumer = await queue.start(5);
    return (step) => consumer.finish(step % 4 === 0 ? 1 : 0);
  },
} satisfies Record<string, Story>;

type StoryName = keyof typeof STORIES;

/** The last verdict where it differs between kinds, as docs/rules/lag.md lists it. "caveat": OK, but it says what it cannot see. */
const ENDINGS: Record<LagKind, Record<"hangs-with-all" | "one-hangs" | "one-dies", VerdictState | "caveat">> = {
  group: { "hangs-with-all": "STALLED", "one-hangs": "STALLED", "one-dies": "STALLED" },
  stream: { "hangs-with-all": "STALLED", "one-hangs": "STALLED", "one-dies": "STALLED" },
  jobs: { "hangs-with-all": "SILENT", "one-hangs": "SILENT", "one-dies": "SILENT" },
  // The broker hands the messages of a dead consumer to the other one, so nothing is left behind.
  queue: { "hangs-with-all": "SILENT", "one-hangs": "caveat", "one-dies": "caveat" },
};

/** A clock on which only steps take time, however slowly they run. It also converts the real times that servers report. */
class StepClock {
  /** The real time at which each step began. */
  private readonly steps: number[] = [];
  private samples = 0;

  async step(): Promise<void> {
    // No event may have the same millisecond as the step.
    await setTimeout(5);
    this.steps.push(Date.now());
    await setTimeout(5);
  }

  convert = (real: number | undefined): number | undefined => real && this.at(real);

  /** An idle time that a server measured soon after `asked`. A slow response can only make it longer. */
  convertIdle(idle: number, asked: number): number {
    return this.at(asked) - this.at(asked - idle);
  }

  /** The time of a new sample, which must be later than that of the last. */
  take(): number {
    return this.at(Date.now()) + this.samples++;
  }

  private at(real: number): number {
    return START + STEP * this.steps.filter((began) => began <= real).length;
  }
}

/** The session with all times on the clock. */
function putOnClock(session: Session, clock: StepClock): Session {
  const { lag = assert.fail("no lag"), jobQueues } = session;
  const convertGroup = (group: GroupSample, asked: number): GroupSample => {
    const withIdle = <T extends { readonly idle?: number }>(one: T): T =>
      one.idle === undefined ? one : { ...one, idle: clock.convertIdle(one.idle, asked) };
    const partitions = group.partitions.map(({ queue, ...partition }) => {
      const oldestPending = queue?.stream?.oldestPending && withIdle(queue.stream.oldestPending);
      const stream = queue?.stream && { ...queue.stream, oldestPending };
      return { ...partition, queue: queue && { ...queue, stream, oldestAt: clock.convert(queue.oldestAt) } };
    });
    return { ...group, partitions, members: group.members?.map(withIdle) };
  };
  return {
    ...session,
    close: () => session.close(),
    lag: {
      groupAddress: (group) => lag.groupAddress(group),
      retention: (...request) => lag.retention(...request),
      recordTimes: async (...request) =>
        (await lag.recordTimes(...request)).map((time) => ({ ...time, timestamp: clock.convert(time.timestamp) })),
      async sample(...request) {
        const asked = Date.now();
        const { groups, missing } = await lag.sample(...request);
        return { takenAt: clock.take(), missing, groups: groups.map((group) => convertGroup(group, asked)) };
      },
    },
    jobQueues: jobQueues && {
      recognize: (...request) => jobQueues.recognize(...request),
      readResults: (...request) => jobQueues.readResults(...request),
      indexKeys: (queues) => jobQueues.indexKeys(queues),
      planChange: () => assert.fail("no change is planned"),
      async sample(...request) {
        const { queues, missing } = await jobQueues.sample(...request);
        const converted = queues.map((queue) => ({ ...queue, oldestAt: clock.convert(queue.oldestAt) }));
        return { takenAt: clock.take(), missing, queues: converted };
      },
      async readJobs(...request) {
        const page = await jobQueues.readJobs(...request);
        return { ...page, jobs: page.jobs.map((job) => ({ ...job, startedAt: clock.convert(job.startedAt) })) };
      },
    },
  };
}

/** The lag service of one window or program. */
function openReader(system: System, values: Values, clock: StepClock) {
  const open: System["open"] = async (...parts) => putOnClock(await system.open(...parts), clock);
  const pool = new SessionPool([{ ...system, open }], {
    ...testHost(),
    timeout: () => TIMEOUT_MS,
    assertAllowed: () => {},
    log: () => {},
    secret: async () => undefined,
  });
  const service = new LagService(pool, assert.ifError);
  const setAccess = (access: Access) => {
    pool.configure([{ profile: { id: "p", name: "P", access }, name: system.id, system: system.id, values }]);
    service.configured();
  };
  setAccess("observe");
  const close = () => {
    service.dispose();
    return pool.dispose();
  };
  return { service, setAccess, close };
}

for (const system of systems)
  for (const kind of system.offers?.lag?.kinds ?? [])
    describe(`the promise of lag for the kind "${kind}" of ${system.id}`, () => {
      let server: TestServer | undefined;
      const ids = new Map<string, string>();
      /** After each step: what the sidebar has without a visible row, and what the panel and programs have. */
      const snapshots: { readonly sidebar: LagSnapshot; readonly detailed: LagSnapshot }[] = [];

      before(async () => {
        const start = TEST_SERVERS[system.id]?.[kind] ?? assert.fail("Add this system to TEST_SERVERS.");
        server = await start();
        const clock = new StepClock();
        const acts = [];
        for (const [name, story] of Object.entries<Story>(STORIES)) {
          const queue = await server.create(name);
          ids.set(name, queue.id);
          acts.push(await story(queue));
        }
        const address = root("p", system.id);
        const [sidebar, detailed] = [
          openReader(system, server.values, clock),
          openReader(system, server.values, clock),
        ];
        try {
          for (let step = 0; step <= STEPS; step++) {
            if (step > 0) {
              await clock.step();
              await Promise.all(acts.map((act) => act?.(step)));
            }
            if (step === EDITING_STEP) for (const reader of [sidebar, detailed]) reader.setAccess("edit");
            await server.settle?.();
            snapshots.push({
              sidebar: await sidebar.service.monitor(address).once(NEVER),
              detailed: await detailed.service.readOnce(address, undefined, NEVER),
            });
          }
        } finally {
          await Promise.all([sidebar.close(), detailed.close()]);
        }
      });

      after(() => server?.stop());

      /** The verdict of the API after a step. The sidebar and `--check --strict` must agree with it. */
      function readVerdict(story: StoryName, step = STEPS) {
        const { sidebar, detailed } = snapshots[step] ?? assert.fail();
        const isOwn = ({ sample }: { readonly sample: GroupSample }) => sample.id === ids.get(story);
        const result = apiLag({ ...detailed, groups: detailed.groups.filter(isOwn) });
        const { verdict } = [...result.groups, ...result.jobQueues][0] ?? assert.fail(`${story} has no row`);
        const own = { ...sidebar, groups: sidebar.groups.filter(isOwn) };
        const [finding] = (kind === "jobs" ? findInJobs(own) : findInGroups(own, false)).findings;
        const when = `${story} after ${(step * STEP) / SECOND} s: ${verdict.text}`;
        const isAlarm = checkLag(result).length > 0;
        assert.equal(finding !== undefined && finding.severity !== "info", isAlarm, when);
        if (isAlarm || verdict.state === "SILENT") assert.equal(finding?.state.toUpperCase(), verdict.state, when);
        if (verdict.state === "OK") assert.equal(finding, undefined, when);
        return { ...verdict, isAlarm, when };
      }

      const listSteps = (first: number, last = STEPS) =>
        Array.from({ length: last - first + 1 }, (_, at) => first + at);

      function assertState(story: StoryName, steps: readonly number[], state: VerdictState): void {
        for (const verdict of steps.map((step) => readVerdict(story, step)))
          assert.equal(verdict.state, state, verdict.when);
      }

      it("is SILENT after 30 s, and STALLED after 5 min, if its only consumer hangs", () => {
        assertState("hangs", listSteps(1, 8), "SILENT");
        assertState("hangs", listSteps(10), "STALLED");
      });

      for (const [story, title] of [
        ["hangs-with-all", "a consumer hangs while it holds all the work"],
        ["one-hangs", "one of two consumers hangs while it holds work"],
        ["one-dies", "one of two consumers dies with work pending"],
      ] as const)
        it(`is not simply OK if ${title}`, () => {
          const { state, caveat, when } = readVerdict(story);
          assert.equal(state === "OK" && caveat ? "caveat" : state, ENDINGS[kind][story], when);
        });

      it("is STOPPED if nobody consumes", () => assertState("nobody", listSteps(0), "STOPPED"));

      it("is OK if a backlog is steady but moving", () => assertState("steady", listSteps(2), "OK"));

      it("raises no alarm if a consumer works slowly through a batch", () => {
        for (const { isAlarm, when } of listSteps(0).map((step) => readVerdict("slow", step)))
          assert.ok(!isAlarm, when);
      });
    });

// @needs engine:kafka engine:workers

import assert from "node:assert/strict";
import { removeContainers, runEngine } from "../../../dev/containers/clients";
import { getEngineName } from "../../../dev/containers/namespace";
import { english } from "../../../src/core/text";
import { TableWriter } from "../../../src/vscode/panels/frame/table-writer";
import { lockDetails } from "../../../src/vscode/panels/pages/locks/lock-details";
import { nameClients } from "../../../src/vscode/panels/pages/locks/lock-findings";
import { writeRecordedDetails } from "../../../src/vscode/panels/pages/locks/recording-details";
import { runMain } from "../../cli/run-main";
import { withEngineBehind } from "../../support/containers/clock";
import type { ComposeProject } from "../../support/containers/compose";
import { formatSections, readGroupPage } from "../../support/containers/page-text";
import { openProjectWindow, type ProjectWindow } from "../../support/containers/project-window";
import { type Language, produce, startWorkersProject, type WorkerService } from "../../support/containers/workers";
import { eventually, TIMEOUT_MS } from "../../support/eventually";
import { NEVER } from "../../support/session";

const LANGUAGES: readonly Language[] = ["Python", "Node"];
const TROUBLES = {
  crash: undefined,
  down: 'restart: "no"',
  hang: undefined,
  pause: undefined,
  grow: "mem_limit: 150m, memswap_limit: 150m, restart: unless-stopped",
  locks: undefined,
  calm: undefined,
};

const nameService = (trouble: keyof typeof TROUBLES, language: Language) => `${trouble}_${language.toLowerCase()}`;

describe("workers in containers, each beside a healthy twin", () => {
  let project: ComposeProject;
  let window: ProjectWindow;
  let service: string;

  const read = (from = window) => readGroupPage(from, "kafka", service);
  const waitForPage = async (pattern: RegExp) => {
    await eventually(async () => assert.match((await read()).details, pattern));
    return read();
  };

  /** The broker's own view: the container whose address a partition's member has. */
  async function findOwner(partition: number): Promise<string> {
    const { members, partitions } = (await read()).group.sample;
    const { host } = members?.find(({ id }) => id === partitions[partition]?.member) ?? assert.fail("no owner");
    for (const name of [`${service}-1`, `${service}-2`])
      if ((await runEngine("inspect", `parcels-${name}`)).includes(`"IPAddress": "${host.replace("/", "")}"`))
        return name;
    return assert.fail(host);
  }

  async function waitUntilSettled(members = 2): Promise<void> {
    await eventually(async () => {
      const { sample, lag } = (await read()).group;
      const owners = new Set(sample.partitions.map(({ member }) => member));
      assert.deepEqual([sample.phase, sample.members?.length, owners.size], ["stable", members, Math.min(members, 2)]);
      assert.equal(lag.total, 0n);
    });
  }

  async function start(trouble: keyof typeof TROUBLES, language: Language): Promise<void> {
    service = nameService(trouble, language);
    await produce(project, service, "0=print", "1=print");
    await project.up(service);
    await waitUntilSettled();
  }

  async function runCommand(...args: readonly string[]) {
    const connections = ["kafka", "redis"].map((system) => ({
      system,
      name: system,
      compose: `${project.folder}/compose.yaml`,
      ...(system === "kafka" ? { brokers: ["kafka:9092"] } : { url: "redis://redis" }),
    }));
    project.write("profiles.json", JSON.stringify([{ name: "cli", connections }]));
    const flags = ["--profiles", `${project.folder}/profiles.json`, "--timeout", "5m"];
    return runMain([...args.slice(0, 2), ...flags, ...args.slice(2)], { environment: process.env });
  }

  before(async () => {
    const services = LANGUAGES.flatMap((language) =>
      Object.entries(TROUBLES).map(
        ([trouble, more]): WorkerService => ({
          name: `${trouble}_${language.toLowerCase()}`,
          language,
          more,
          // A paused member must outlast the test: once the broker has dropped it, its twin catches up.
          sessionMs: trouble === "pause" ? 2 * TIMEOUT_MS : undefined,
        }),
      ),
    );
    project = await startWorkersProject([...services, { name: "clocks", language: "Python" }]);
  });

  beforeEach(async () => {
    window = await openProjectWindow(project);
  });

  afterEach(async () => {
    await window.close();
    await removeContainers(...[1, 2, 3].map((number) => `parcels-${service}-${number}`));
  });

  after(() => project?.down());

  it("names a group's members if the engine's clock is behind or ahead", async () => {
    service = "clocks";
    await produce(project, service, "0=print", "1=print");
    await project.up(service);
    await waitUntilSettled();
    for (const ms of [60_000, 4_000, -60_000])
      await withEngineBehind(ms, async () => {
        const other = await openProjectWindow(project);
        const names = /^clocks-1 \| Running.*has clocks\/\d.*^clocks-2 \| Running.*has clocks\/\d/ms;
        await eventually(async () => assert.match((await read(other)).details, names)).finally(other.close);
      });
  });

  for (const language of LANGUAGES) {
    it(`turns red at the second crash, also for a page that is opened later (${language})`, async () => {
      await start("crash", language);
      const first = await findOwner(1);
      await produce(project, service, "1=crash");
      await waitForPage(new RegExp(`^${first} exited with code 1, and was restarted \\| Show Log`, "m"));
      const loop = new RegExp(`^${service} keeps exiting at ${service}/1, offset 1\\. .*Show Log \\| Open Record`);
      const page = await waitForPage(loop);
      assert.deepEqual([page.row, page.alerts], ["Keeps exiting (error)", ["exiting"]]);
      assert.doesNotMatch(page.details, /close\(\)|only be slow|(rdkafka|kafkajs)#/);
      assert.match(await page.readLog(), /Error: the label has no address/);
      const late = await openProjectWindow(project);
      try {
        await read(late);
        assert.match((await read(late)).details, loop);
      } finally {
        await late.close();
      }
      const { stdout } = await runCommand("lag", "cluster://cli/kafka", "--groups", service);
      assert.match(stdout, new RegExp(`keeps exiting at ${service}/1.*${first} exited with code 1`, "s"));
      const json = await runCommand("lag", "cluster://cli/kafka", "--groups", service, "--json");
      assert.match(json.stdout, new RegExp(`container-crash-loop.*keeps exiting at ${service}/1`, "s"));
    });

    it(`finds the exits of containers that had all ended before anybody looked (${language})`, async () => {
      service = nameService("down", language);
      await produce(project, service, "0=print", "1=print", "1=crash");
      await project.up(service);
      await runEngine("wait", `parcels-${service}-1`, `parcels-${service}-2`);
      // Podman reports no stops, so both exits could be the program's answer to one.
      const page = await waitForPage(
        getEngineName() === "docker" ? /^\w+ keeps exiting/ : /^\w+-\d exited with code 1\./,
      );
      for (const number of [1, 2])
        assert.match(page.details, new RegExp(`^${service}-${number} exited with code 1 \\|`, "m"));
      assert.match(await page.readLog(), /Error: the label has no address/);
    });

    it(`names the container that hangs, and shows its last line (${language})`, async () => {
      await start("hang", language);
      const owner = await findOwner(0);
      await produce(project, service, "0=hang", "1=print");
      const page = await waitForPage(new RegExp(`^.* ${owner} has ${service}/0\\. .*Show Log`));
      assert.doesNotMatch(page.details, /(rdkafka|kafkajs)#|exited/);
      assert.match(await page.readLog(), /waiting for the tax service$/);
    });

    it(`shows a paused container in gray (${language})`, async () => {
      await start("pause", language);
      const owner = await findOwner(0);
      await runEngine("pause", `parcels-${owner}`);
      await produce(project, service, "0=print", "1=print");
      const page = await waitForPage(new RegExp(`^${owner} is paused`));
      assert.match(page.row, /^Paused · .*\(muted\)$/);
      await runEngine("unpause", `parcels-${owner}`);
      await waitUntilSettled();
      assert.deepEqual((await waitForPage(new RegExp(`^${owner} continued after`, "m"))).alerts, []);
    });

    it(`says that a container was killed for lack of memory (${language})`, async () => {
      await start("grow", language);
      await produce(project, service, "0=grow");
      const page = await waitForPage(/^\w+ keeps exiting at \w+\/0, offset 1\. \| .*for lack of memory.*memory limit/);
      assert.equal(page.row, "Keeps exiting (error)");
    });

    it(`names both sides of a deadlock, and leads from the group to the holder (${language})`, async () => {
      await start("locks", language);
      const [first, second] = [await findOwner(0), await findOwner(1)];
      const { locks } = await window.observer.monitors();
      const redis = window.at("redis");
      await locks.recordings.start(redis, {}, NEVER);
      const [one, other] = [`lock:${service}:a`, `lock:${service}:b`];
      await produce(project, service, `0=lock ${one} ${other}`, `1=lock ${other} ${one}`);
      const waits = [
        `${first} waits for ${other}, which ${second} holds`,
        `${second} waits for ${one}, which ${first} holds`,
      ];
      await waitForPage(new RegExp(`^(${waits.join("|")})\\. \\| Show Lock`));
      await eventually(async () => {
        const state = locks.recordings.current(redis) ?? assert.fail();
        const recording = { ...state.recording, findings: nameClients(state.recording.findings, state, english()) };
        const write = new TableWriter(english());
        const getTimeline = (id: string) => locks.recordings.timeline(redis, id, (name) => write.say(name));
        const { sections } = writeRecordedDetails(
          recording,
          recording.rows[0] ?? assert.fail(),
          getTimeline,
          write,
          state,
        );
        for (const wait of waits) assert.match(formatSections(sections), new RegExp(wait));
      });
      await locks.recordings.stop(redis);
      const subscription = locks.subscribe(redis, { intervalMs: 500, listener() {} });
      subscription.setVisibleRows([one]);
      await eventually(async () => {
        const snapshot = locks.current(redis) ?? assert.fail();
        const extras = { actions: [], programs: window.observer.programs.getFacts(redis).programs };
        const { sections } = lockDetails(snapshot, snapshot.locks[0] ?? assert.fail(), english(), extras);
        assert.match(formatSections(sections), /^Connected Containers\n\w+-1 \| Running.*\n\w+-2 \| Running/m);
      });
      await project.exec("redis", "redis-cli", "flushall");
    });

    it(`raises no alarm for a restart, scaling or a stop (${language})`, async () => {
      await start("calm", language);
      const scale = (replicas: number) => ["up", "--detach", "--no-recreate", `--scale=${service}=${replicas}`];
      for (const [command, members] of [
        [["restart"], 2],
        [scale(3), 3],
        [scale(1), 1],
      ] as const) {
        await project.compose(...command, service);
        await produce(project, service, "0=print", "1=print");
        let isSettled = false;
        const settling = waitUntilSettled(members).finally(() => {
          isSettled = true;
        });
        while (!isSettled) {
          const { alerts, details } = await read();
          assert.deepEqual(alerts, [], details);
          assert.doesNotMatch(details, /exited|killed/);
        }
        await settling;
      }
      await project.stop(service);
      await produce(project, service, "0=print");
      await eventually(async () => assert.equal((await read()).row, "Stopped (muted)"));
      await waitForPage(/^\w+-\d was stopped\. /);
    });
  }
});

// @needs engine

// Checks the table of facts and the fake engine against a real one.
// With CLUSTER_OBSERVER_SAVE_EXCHANGES=1, it also records the responses from which the fake engine makes its own.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { runEngine } from "../../../dev/containers/clients";
import { getEngineName } from "../../../dev/containers/namespace";
import { type Container, parseContainers } from "../../../src/connections/containers/container";
import { EVENT_FILTER, readPastEvents } from "../../../src/connections/containers/container-events";
import { readLog } from "../../../src/connections/containers/container-log";
import { ContainerEngine } from "../../../src/connections/containers/engine";
import type { EngineRequest } from "../../../src/connections/containers/engine-client";
import { ENGINE_FACTS, type EngineFacts } from "../../../src/connections/containers/engine-facts";
import { ComposeProject } from "../../support/containers/compose";
import { composeService, formatSummary } from "../../support/containers/engine-forms";
import { eventually, TIMEOUT_MS } from "../../support/eventually";
import { NEVER } from "../../support/session";

const YAML = `services:
  running: { image: "redis:7", ports: ["6379"], expose: ["16379"] }
  exited: { image: "redis:7", ports: ["6379"], expose: ["16379"] }
  stubborn: { image: redis, entrypoint: [sleep, infinity], stop_grace_period: 1s }
  hungry: { image: redis, entrypoint: [bash, -c, "sleep 1; x=x; while :; do x=$$x$$x; done"], mem_limit: 24m, memswap_limit: 24m }
  failing: { image: redis, entrypoint: [bash, -c, "sleep 0.3; exit 3"], restart: always }
  silent: { image: redis, logging: { driver: none } }
`;

describe("the real engine", () => {
  const engine = new ContainerEngine({ environment: process.env, isEnabled: () => true, timeout: () => TIMEOUT_MS });
  const isDocker = getEngineName() === "docker";
  let project: ComposeProject;
  let facts: EngineFacts;

  async function find(service: string): Promise<Container> {
    const all = await engine.list(NEVER);
    return all?.find(({ compose }) => compose?.service === service) ?? assert.fail(service);
  }
  const readStatus = async (service: string) => engine.readStatus((await find(service)).id, NEVER);
  const readRaw = (request: EngineRequest) => engine.request(NEVER, (client, inner) => client.readJson(request, inner));

  /** Such as `start, kill 15, exit 0`. */
  async function listEvents(service: string): Promise<string> {
    const events = (await readPastEvents(engine, 1_000, NEVER)).filter(({ compose }) => compose?.service === service);
    return events.map(({ action, exitCode, signal }) => `${action} ${exitCode ?? signal ?? ""}`.trim()).join(", ");
  }
  const awaitEvents = (service: string, pattern: RegExp) =>
    eventually(async () => assert.match(await listEvents(service), pattern));

  before(async () => {
    project = new ComposeProject("shop", YAML);
    await project.up("running", "exited");
    await project.compose("kill", "exited");
    await engine.list(NEVER);
    facts = ENGINE_FACTS[engine.maker];
  });

  it("is recognized, and has our clock", () => {
    assert.deepEqual([facts.program, engine.clock.offsetMs], [getEngineName(), 0]);
  });

  it("lists a container as the fake engine does", async () => {
    if (process.env.CLUSTER_OBSERVER_SAVE_EXCHANGES) return saveResponses();
    const outline = ({ image, state, ports, networks, compose }: Container) => ({
      image,
      state,
      ports: ports.map(({ port, hostPort, hostAddress }) => `${port} ${Boolean(hostPort)} ${hostAddress}`).sort(),
      networks: networks.map(({ name, prefixLength }) => `${name}/${prefixLength}`),
      compose,
    });
    for (const state of ["running", "exited"] as const) {
      const options = { state, ports: { 6379: 32_768, 16379: null } };
      const fake = formatSummary(composeService(project.folder, state, options), isDocker ? "Docker 28" : "Podman 4");
      assert.deepEqual(parseContainers([fake]).map(outline), [outline(await find(state))]);
    }
  });

  it("reports a stop, or only its exit", async () => {
    await project.up("stubborn");
    await project.stop("stubborn");
    const reported = /^start, kill 15, kill 9, (stop, exit 137|exit 137, stop)$/;
    await awaitEvents("stubborn", facts.reportsStops ? reported : /^start, (stop, )?exit 137(, stop)?$/);
  });

  it("reports a lack of memory, or only its exit", async () => {
    await project.up("hungry");
    await awaitEvents("hungry", facts.reportsLackOfMemory ? /^start, (outOfMemory, )+exit 137$/ : /^start, exit 137$/);
    assert.equal((await readStatus("hungry"))?.wasOutOfMemory, facts.reportsLackOfMemory);
  });

  it("shows a restart by its state or by an event", async () => {
    await project.up("failing");
    if (facts.restartSign === "event") await awaitEvents("failing", /^start, exit 3, restart, start/);
    else
      await eventually(async () => {
        const { phase, restarts = 0, exitCode } = (await readStatus("failing")) ?? {};
        assert.deepEqual([phase, restarts >= 7, exitCode], ["restarting", true, 3]);
      });
    await project.stop("failing");
    if (facts.restartSign === "state") await awaitEvents("failing", /^(start, exit 3, )+stop$/);
  });

  it("has no log with the driver none", async () => {
    await project.up("silent");
    await assert.rejects(readLog(engine, (await find("silent")).id, Infinity, NEVER), /keeps no log/);
  });

  it("keeps 256 events if it is Docker, and otherwise all", async () => {
    assert.equal(await listEvents("running"), "start");
    // One request has several events.
    for (let round = 0; round < 86; round++) await runEngine("exec", "shop-running-1", "ls");
    assert.equal(await listEvents("running"), isDocker ? "" : "start");
  });

  async function saveResponses(): Promise<void> {
    const read = async (service: string) => {
      const { id } = await find(service);
      const [summary] = (await readRaw({ name: "list", query: { all: "1", filters: `{"id":["${id}"]}` } })) as object[];
      return { summary, inspection: await readRaw({ name: "inspect", id }) };
    };
    const recording = await engine.request(NEVER, async (client, inner) => {
      const ping = await client.open({ name: "ping" }, inner);
      const { "api-version": version, "libpod-api-version": libpod } = ping.resume().headers;
      const filters = JSON.stringify({ ...JSON.parse(EVENT_FILTER), container: ["shop-running-1"] });
      const stream = await client.open({ name: "events", query: { since: "1", filters } }, inner);
      const [line = ""] = String((await stream[Symbol.asyncIterator]().next()).value).split("\n");
      stream.destroy();
      return { version, libpod, event: JSON.parse(line), running: await read("running"), exited: await read("exited") };
    });
    const scratch = dirname(process.env.TMPDIR ?? "");
    const content = JSON.stringify(recording, undefined, 2)
      .replaceAll(dirname(project.folder), "")
      .replaceAll(scratch, "");
    writeFileSync(join(__dirname, "../../support/containers/recorded", `${getEngineName()}.json`), `${content}\n`);
  }
});

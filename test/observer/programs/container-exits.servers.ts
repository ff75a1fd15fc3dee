// @needs engine @gate

import assert from "node:assert/strict";
import { runEngine } from "../../../dev/containers/clients";
import { english } from "../../../src/core/text";
import { lockDetails } from "../../../src/vscode/panels/pages/locks/lock-details";
import { runMain } from "../../cli/run-main";
import { withEngineBehind } from "../../support/containers/clock";
import { ComposeProject } from "../../support/containers/compose";
import { formatSections, readGroupPage } from "../../support/containers/page-text";
import { openProjectWindow, type ProjectWindow } from "../../support/containers/project-window";
import { eventually } from "../../support/eventually";
import { NEVER } from "../../support/session";
import { opened } from "../../systems/redis/opened";
import { ProfilerPanel } from "../../systems/redis/profiler/profiler-panel";

const SECRET = "Tr0ub4dor-in-a-log";

/** The worker reads its own pending entries first, as a careful consumer does after a restart. */
const WORKER = `r() { redis-cli -h redis "$@"; }
while :; do
  for from in 0 '>'; do
    entry=$(r xreadgroup group printer "$HOSTNAME" count 1 block 200 streams labels "$from" 2>/dev/null)
    case $entry in
      *crash*) echo "no address for ${SECRET}" >&2; sleep 1; exit 3 ;;
      *lock*) r set lock:label "$HOSTNAME:1" nx ex 600; sleep 4; r xack labels printer "$(sed -n 2p <<<"$entry")"; exit 4 ;;
    esac
  done
done
`;

const YAML = `services:
  redis: { image: redis, ports: ["6379"] }
  worker: { image: redis, entrypoint: [bash, /worker.sh], volumes: ["./worker.sh:/worker.sh"], restart: unless-stopped,
    stop_signal: SIGKILL }
`;

describe("a stream's consumer in a container", () => {
  let project: ComposeProject;
  let window: ProjectWindow;
  let url: string;

  const redis = (...words: string[]) => project.exec("redis", "redis-cli", ...words);
  const read = (from = window) => readGroupPage(from, "redis", "0/labels/printer");
  const run = (...args: string[]) => runMain([...args, "--timeout", "5m"], { environment: process.env });

  before(async () => {
    project = new ComposeProject("parcels", YAML, { "worker.sh": WORKER });
    await project.up("redis");
    await eventually(async () =>
      assert.equal(await redis("xgroup", "create", "labels", "printer", "$", "mkstream"), "OK"),
    );
    await project.up("worker");
    url = `redis://127.0.0.1:${await project.findPublishedPort("redis", 6379)}`;
    window = await openProjectWindow(project);
  });

  after(async () => {
    await window?.close();
    await project?.down();
  });

  it("has its container's name, and its pauses", async () => {
    await eventually(async () => assert.match((await read()).details, /^worker-1 \([\da-f]{12}\)/m));
    await runEngine("pause", "parcels-worker-1");
    await eventually(async () => assert.match((await read()).details, /^worker-1 is paused/m));
    await runEngine("unpause", "parcels-worker-1");
  });

  it("has that name in the profiler", async () => {
    const at = window.at("redis");
    const session = await opened({ url });
    const panel = new ProfilerPanel(session, { listPrograms: () => window.observer.programs.show(at) });
    try {
      await eventually(async () => assert.match(JSON.stringify(panel.page.state.store.rows), /"text":"worker-1"/));
    } finally {
      panel.dispose();
      await session.close();
    }
  });

  it("is named as the holder of a lock that it has left behind", async () => {
    await redis("xadd", "labels", "*", "do", "lock");
    const { locks } = await window.observer.monitors();
    const at = window.at("redis");
    const exit = /worker-1 exited with code 4, and was restarted\. It has not released this lock\./;
    await eventually(async () => {
      const snapshot = await locks.monitor(at).once(NEVER);
      const extras = { actions: [], programs: window.observer.programs.getFacts(at).programs };
      const { sections } = lockDetails(snapshot, snapshot.locks[0] ?? assert.fail(), english(), extras);
      assert.match(formatSections(sections), exit);
    });
    assert.match((await run("locks", url)).stdout, /lock:label .* worker-1 \(.*^Containers:\n.*exited with code 4/ms);
    assert.match((await run("locks", url, "--json")).stdout, /"container": ?"worker-1"/);
  });

  it("turns its group red in the editor, and tells programs why", async () => {
    await redis("xadd", "labels", "*", "do", "crash");
    await eventually(async () =>
      assert.match((await read()).details, /^worker keeps exiting\. \| worker-1 exited with code 3/),
    );
    const page = await read();
    assert.deepEqual([page.row, page.alerts], ["Keeps exiting (error)", ["exiting"]]);
    assert.match(await page.readLog(), new RegExp(`no address for ${SECRET}$`));
    const [table, json] = [await run("lag", url, "--check"), await run("lag", url, "--check", "--json")];
    assert.match(table.stdout, /worker keeps exiting\./);
    assert.match(json.stdout, /container-crash-loop/);
    assert.equal(table.code, json.code);
    assert.ok(![table.stdout, table.stderr, json.stdout, ...window.log].join().includes(SECRET));
  });

  it("keeps exiting by our clock if the engine's is behind or ahead", async () => {
    for (const ms of [90_000, -90_000])
      await withEngineBehind(ms, async () => {
        const { stdout } = await run("lag", url, "--json");
        assert.match(stdout, /container-crash-loop/);
        const [, at] = /.*"at": ?(\d+),\s*"text": ?"worker-1 exited/s.exec(stdout) ?? [];
        // Docker waits for up to a minute between two runs.
        const age = Date.now() - Number(at);
        assert.ok(age > -2_000 && age < 80_000, `${age} ms`);
      });
    // This window has followed the engine since before its clock was set.
    await withEngineBehind(90_000, () =>
      eventually(async () => {
        const page = await read();
        assert.ok(Date.now() - (page.group.containers?.note?.run.to ?? 0) < 80_000);
        assert.match(await page.readLog(), new RegExp(`no address for ${SECRET}$`));
      }),
    );
  });

  it("is still known after its server has been replaced", async () => {
    await project.compose("up", "--detach", "--force-recreate", "--renew-anon-volumes", "--no-deps", "redis");
    await eventually(async () =>
      assert.equal(await redis("xgroup", "create", "labels", "printer", "$", "mkstream"), "OK"),
    );
    url = `redis://127.0.0.1:${await project.findPublishedPort("redis", 6379)}`;
    await eventually(async () => assert.match((await read()).details, /^worker-1 \([\da-f]{12}\)/m));
  });

  it("is not known with the setting off, or in Restricted Mode", async () => {
    const profiles = [{ name: "typed", connections: [{ system: "redis", url }] }];
    for (const options of [{}, { settings: { "containers.enabled": false } }, { isTrusted: false }]) {
      const other = await openProjectWindow(project, { ...options, profiles });
      const { details } = await readGroupPage(other, "typed/redis", "0/labels/printer").finally(other.close);
      assert.equal(/worker/.test(details), Object.keys(options).length === 0, details);
    }
  });
});

// The promise of baselines, which every system must keep.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import type { ApiChanges } from "../../src/api";
import { EXIT } from "../../src/cli/exit-codes";
import { child, root } from "../../src/core/address";
import type { Values } from "../../src/core/contract/system";
import { coverageWarning } from "../../src/core/coverage";
import { BaselineFile } from "../../src/features/changes/baseline/baseline-file";
import { listExclusions, type RunShapes } from "../../src/features/changes/baseline/run-shapes";
import { CurrentMark } from "../../src/features/changes/runs/current-mark";
import { takeMark } from "../../src/observer/changes/take-mark";
import { createPlainObserver } from "../../src/observer/plain-host";
import { systems } from "../../src/systems/index";
import { runMain } from "../cli/run-main";
import { listDifferences } from "../features/changes/baseline/sample-runs";
import type { World } from "../options/world";
import { say } from "../support/session";
import { SECRETS, SUBJECTS, type Subject } from "./baseline-subjects";

const ORDERS = 2;
const TIMEOUT_MS = 300_000;

const createIds = (length: number): string[] => Array.from({ length }, () => randomUUID());

/** The files that the command line of version 0.5.0 wrote for the same runs. Their names begin with the system. */
const RELEASED = join(__dirname, "baselines-0.5.0");

/** Marks as a launch does, and runs the program. */
async function launch(connection: Values, { values, marked, excluded, write }: Subject): Promise<RunShapes> {
  const profiles = [{ name: "p", connections: [{ ...connection, ...values }] }];
  const observer = createPlainObserver({ profiles, timeoutMs: TIMEOUT_MS });
  const top = root("p", `${connection.system}`);
  const current = new CurrentMark(() => ({ runName: "launch" }));
  try {
    current.exclude(excluded ? [child(top, ...excluded)] : []);
    const options = { allowTrace: () => true, timeLimit: TIMEOUT_MS };
    await current.take((_, signal) => takeMark(observer, [child(top, ...marked)], options, signal));
    await write(createIds(ORDERS));
    await current.compare({ hasEnded: true });
  } finally {
    await observer.dispose();
  }
  const { coverage, shapes = assert.fail("The run has no shapes.") } = current.state.report ?? assert.fail();
  assert.equal(say(coverageWarning(coverage)), "");
  return shapes;
}

/** Runs `changes --check` around a command that makes this process write, and ends when it has. */
async function checkInTerminal({ url, write }: Subject, orders: number, file: string, folder: string) {
  const server = createServer((_, response) => {
    write(createIds(orders)).then(
      () => response.end(),
      (error: unknown) => response.end(`${error}`),
    );
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const program = `require("http").get("http://127.0.0.1:${(server.address() as AddressInfo).port}", { agent: false },
    (response) => response.on("data", (error) => { throw new Error(error); }))`;
  const flags = ["--baseline", file, "--check", "--allow-trace", "--json", "--limit", "all", "--timeout", "5m"];
  const { code, stdout, stderr } = await runMain(["changes", url, ...flags, "--", process.execPath, "-e", program], {
    environment: { CLUSTER_OBSERVER_FINDINGS_FOLDER: folder },
  }).finally(() => server.close());
  const { baseline } = JSON.parse(stdout || assert.fail(stderr)) as ApiChanges<string>;
  return { code, stderr, differences: baseline?.differences.map(({ expected, actual }) => `${expected} → ${actual}`) };
}

export function describeBaselines(getWorld: () => Pick<World, "profiles" | "folder">): void {
  for (const { id, title } of systems)
    it(`${title}: a file saved at a launch has no secret, passes the same run, and fails a hundred times the writes`, async () => {
      const { profiles, folder } = getWorld();
      const { connections } = profiles[0] as { connections: readonly Values[] };
      const connection = connections.find(({ system }) => system === id) ?? assert.fail(`Start a server of ${id}.`);
      const subject = await (SUBJECTS[id] ?? assert.fail(`Add ${id} to SUBJECTS.`))(connection);

      const run = await launch(connection, subject);
      for (const name of readdirSync(RELEASED).filter((one) => one.startsWith(id))) {
        const { baseline, problems } = new BaselineFile(readFileSync(join(RELEASED, name), "utf8"));
        assert.deepEqual([problems, listDifferences(baseline, run)], [[], []], name);
      }

      const [file, empty] = [join(folder, `${id}.baseline.yaml`), new BaselineFile()];
      const content = empty.update(run, { ignore: listExclusions(empty.baseline, run) });
      assert.doesNotMatch(content, SECRETS);
      writeFileSync(file, content);

      const same = await checkInTerminal(subject, ORDERS, file, folder);
      assert.deepEqual([same.code, same.differences], [EXIT.complete, []], `${same.stderr}\n${content}`);
      assert.match(same.stderr, /The run matches/);

      const more = await checkInTerminal(subject, 100 * ORDERS, file, folder);
      assert.deepEqual([more.code, more.differences], [EXIT.bad, [`${ORDERS} → ${100 * ORDERS}`]], more.stderr);
    });
}

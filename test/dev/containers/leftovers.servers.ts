// @needs engine

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { dirname } from "node:path";
import { createInterface } from "node:readline";
import { findEngineCgroups } from "../../../dev/containers/leftovers";
import { getEngineName } from "../../../dev/containers/namespace";
import { eventually } from "../../support/eventually";
import { readProcesses } from "../../support/runner/process-table.cjs";

/** Starts a container and pauses it, prints the temporary folder, and exits with 3 after a line of input. */
const SCRIPT = `id=$(${getEngineName()} run -d idle) && ${getEngineName()} pause "$id" >/dev/null || exit
echo "$TMPDIR"
read -r line && exit 3
exec sleep infinity`;

// The engines of these tests run inside the file's own, so the table of processes has no others.
describe("npm run servers -- engine", () => {
  const countProcesses = () =>
    readProcesses().filter(({ name, hasEnded }) => !hasEnded && /^(sleep|conmon|containerd-shim.*)$/.test(name)).length;

  async function startPausedContainer() {
    const args = [
      "scripts/servers.mjs",
      "engine",
      ...(getEngineName() === "podman" ? ["--podman"] : []),
      "--images",
      "idle",
      "sh",
      "-c",
      SCRIPT,
    ];
    const child = spawn(process.execPath, args, { stdio: ["pipe", "pipe", "inherit"] });
    const { value: temporary = "" } = await createInterface(child.stdout)[Symbol.asyncIterator]().next();
    const cgroups = findEngineCgroups(dirname(temporary));
    const findLeftovers = () => ({
      processes: countProcesses(),
      hasCgroup: cgroups.some((path) => existsSync(path)),
      hasFolder: existsSync(dirname(temporary)),
    });
    assert.deepEqual(findLeftovers(), { processes: 2, hasCgroup: true, hasFolder: true });
    return { child, findLeftovers };
  }

  it("returns the command's exit code, and leaves nothing of a paused container", async () => {
    const { child, findLeftovers } = await startPausedContainer();
    child.stdin.end("\n");
    assert.deepEqual(await once(child, "exit"), [3, null]);
    assert.deepEqual(findLeftovers(), { processes: 0, hasCgroup: false, hasFolder: false });
  });

  it("leaves nothing of a paused container if it is killed", async () => {
    const { child, findLeftovers } = await startPausedContainer();
    child.kill("SIGKILL");
    await eventually(async () =>
      assert.deepEqual(findLeftovers(), { processes: 0, hasCgroup: false, hasFolder: false }),
    );
  });
});

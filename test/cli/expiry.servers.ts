// @needs kafka @gate

import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { servers } from "../../dev/servers/shared";
import { DAY_MS } from "../../src/core/time-units";
import { toExport } from "../systems/kafka/edits/editor";
import { Tools } from "../systems/kafka/tools";
import { runMain } from "./run-main";

describe("an import of old records on the command line", () => {
  const { kafka } = servers();
  const tools = new Tools(kafka);
  const folder = mkdtempSync(join(tmpdir(), "expiry-"));

  after(async () => {
    await tools.cleanUp();
    rmSync(folder, { recursive: true });
  });

  it("writes nothing on a plain yes, and names the two ways to go on", async () => {
    const topic = await tools.topicFactory("cli")("expiry", 1, { "retention.ms": `${7 * DAY_MS}` });
    const [profiles, file] = [join(folder, "profiles.json"), join(folder, "old.jsonl")];
    const connections = [{ system: "kafka", brokers: kafka.brokers }];
    writeFileSync(profiles, JSON.stringify([{ name: "dev", access: "edit", connections }]));
    writeFileSync(file, toExport([..."abc"].map((value) => ({ value, timestamp: Date.now() - 30 * DAY_MS }))));
    const address = `cluster://dev/kafka/topics/${topic}`;
    const run = (...flags: string[]) =>
      runMain(["import", address, file, "--profiles", profiles, "--timeout", "5m", "--yes", ...flags]);
    const refused = await run();
    assert.notEqual(refused.code, 0);
    assert.match(refused.stderr, /3 records are older.*--new-timestamps.*--allow-expiry/s);
    for (const flag of ["--new-timestamps", "--allow-expiry"]) assert.equal((await run(flag)).code, 0);
    assert.deepEqual(await tools.offsets(topic, -1), { [`${topic}:0`]: "6" });
  });
});

// @needs redis kafka hdfs @core

import assert from "node:assert/strict";
import { Uri } from "vscode";
import { freePort } from "../../dev/servers/process";
import type { ClusterObserverApi } from "../../src/api";
import { api, localProfile, setProfiles } from "./profiles";

const uri = (path: string) => Uri.parse(`cluster://${path}`, true);

describe("health in the API", () => {
  let observer: ClusterObserverApi;

  before(async () => {
    const away = { name: "away", connections: [{ system: "redis", url: `redis://127.0.0.1:${await freePort()}` }] };
    await setProfiles([localProfile(), away]);
    observer = await api();
  });

  for (const system of ["redis", "kafka", "hdfs"]) {
    it(`finds a single ${system} node available, without an alarm`, async () => {
      const before = Date.now();
      const { state, tolerates, critical, findings, takenAt } = await observer.health(uri(`local/${system}`));
      assert.deepEqual([state, tolerates], ["available", 0]);
      assert.match(critical[0] ?? "", system === "kafka" ? /^1$/ : /^[\w.-]+:\d+$/);
      assert.deepEqual(
        findings.filter(({ severity }) => severity !== "info"),
        [],
      );
      assert.ok(takenAt >= before);
    });
  }

  it("calls an unreachable server unknown, not down", async () => {
    const { state, tolerates, summary, missing } = await observer.health(uri("away/redis"));
    assert.deepEqual([state, tolerates, missing.length], ["unknown", null, 1]);
    assert.match(summary, /^Unknown: unreachable from here\. .*refused/);
  });

  it("rejects for a connection that does not exist, and when canceled", async () => {
    await assert.rejects(observer.health(uri("local/nothing")), { code: "notFound" });
    await assert.rejects(observer.health(uri("local/redis"), { signal: AbortSignal.abort() }), { code: "cancelled" });
  });
});

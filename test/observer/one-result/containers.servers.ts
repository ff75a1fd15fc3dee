// @needs engine

import assert from "node:assert/strict";
import { runEngine } from "../../../dev/containers/clients";
import { ComposeProject } from "../../support/containers/compose";
import { eventually } from "../../support/eventually";
import { openReaders, type Readers } from "./readers";

/** Takes an entry, as if an hour ago, and a lock, and fails once it is told to. */
const WORKER = `r() { redis-cli -h redis "$@"; }
r xreadgroup group printer "$HOSTNAME" count 1 streams labels '>'
r xclaim labels printer "$HOSTNAME" 0 1-1 idle 3600000
r set lock:label "$HOSTNAME:1" nx
r blpop fail 0
exit 3
`;

const YAML = `services:
  redis: { image: redis, ports: ["6379"] }
  worker: { image: redis, entrypoint: [bash, /worker.sh], volumes: ["./worker.sh:/worker.sh"], stop_signal: SIGKILL }
`;

describe("every reader of a worker whose container has crashed", () => {
  let project: ComposeProject;
  let readers: Readers;

  const redis = (...words: string[]) => project.exec("redis", "redis-cli", ...words);

  before(async () => {
    project = new ComposeProject("parcels", YAML, { "worker.sh": WORKER });
    await project.up("redis");
    await eventually(async () =>
      assert.equal(await redis("xgroup", "create", "labels", "printer", "$", "mkstream"), "OK"),
    );
    await redis("xadd", "labels", "1-1", "do", "print");
    await project.up("worker");
    await redis("rpush", "fail", "now");
    await runEngine("wait", "parcels-worker-1");
    const url = `redis://127.0.0.1:${await project.findPublishedPort("redis", 6379)}`;
    readers = await openReaders(url, { system: "redis", url });
  });

  after(async () => {
    await readers?.close();
    await project?.down();
  });

  it("gets the exit as the cause, with the container's name", () =>
    readers.assertGroup("0/labels/printer", {
      verdict: "SILENT",
      cause: "container-exit",
      words: [/worker-1 exited with code 3\./, /Look for the error in its log\./],
    }));

  it("learns that it has left its lock behind", () =>
    readers.assertOnlyLock("leaked", [/worker-1 exited with code 3\. It has not released this lock\./]));
});

// @needs nothing
import assert from "node:assert/strict";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { once } from "../../dev/demo/examples";
import { choosePorts, SYSTEMS } from "../../dev/servers/cluster";
import { assertOwnPort, TUTORIAL_PORTS } from "../../dev/servers/ports";
import { freePort, isListening, launch, stop, waitUntil } from "../../dev/servers/process";

describe("two starts at once", () => {
  let dir: string;
  before(async () => {
    dir = await mkdtemp(join(tmpdir(), "two-starts-"));
  });
  after(() => rm(dir, { recursive: true }));

  it("share no port if their main ports differ", async () => {
    const variables = Object.values(TUTORIAL_PORTS).map(({ variable }) => variable);
    const before = { ...process.env };
    const ports: number[] = [];
    try {
      for (const name of ["one", "other"]) {
        for (const variable of variables) process.env[variable] = `${await freePort()}`;
        ports.push(...Object.values(await choosePorts(join(dir, name), "tutorial", SYSTEMS)));
      }
    } finally {
      for (const variable of variables) delete process.env[variable];
      Object.assign(process.env, before);
    }
    assert.equal(new Set(ports).size, 12);
  });

  it("do not take each other's server for their own", async () => {
    const port = await freePort();
    const args = ["-e", `require("node:net").createServer((one) => one.destroy()).listen(${port}, "127.0.0.1")`];
    const daemon = await launch({ name: "server", dir, command: process.execPath, args });
    try {
      await waitUntil(daemon, () => isListening(port));
      await assertOwnPort("Kafka", port, [daemon]);
      const other = { ...daemon, pid: process.pid };
      await assert.rejects(assertOwnPort("Kafka", port, [other]), new RegExp(`Kafka needs.*pid ${daemon.pid}`));
    } finally {
      await stop(daemon);
    }
  });

  it("name the server and its log if its example data cannot be written", () =>
    assert.rejects(
      once("Kafka", join(dir, "done"), () => Promise.reject(new Error("ECONNREFUSED")), assert.fail),
      ({ message }: Error) => /^Kafka: .*ECONNREFUSED/.test(message) && message.includes(dir),
    ));
});

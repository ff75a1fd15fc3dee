// @needs engine @gate

import assert from "node:assert/strict";
import { createHash, randomBytes } from "node:crypto";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import type { Socket } from "node:net";
import { join } from "node:path";
import { runEngine } from "../../../../dev/containers/clients";
import { getEngineName } from "../../../../dev/containers/namespace";
import { Containers } from "../../../../src/connections/containers/containers";
import { runMain } from "../../../cli/run-main";
import { setAddressAccess } from "../../../support/containers/addresses";
import { ComposeProject } from "../../../support/containers/compose";
import { openProjectWindow } from "../../../support/containers/project-window";
import { eventually } from "../../../support/eventually";
import { rejectionOf } from "../../../support/published-ports";
import { NEVER, say } from "../../../support/session";

const YAML = `services:
  debian: { image: redis }
  alpine: { image: "redis:7-alpine" }
  distroless: { image: "redis:7-distroless" }
`;
/** The import names the connections in the order of the file. */
const SERVICES = ["debian", "alpine", "distroless"] as const;

const MEGABYTE = 1024 * 1024;

/** Reads exactly this many bytes, without ending the socket. */
async function readBytes(socket: Socket, length: number): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of socket.iterator({ destroyOnReturn: false })) {
    size += chunks[chunks.push(chunk) - 1]?.length ?? 0;
    if (size >= length) break;
  }
  return Buffer.concat(chunks);
}

const TOP_COLUMNS = getEngineName() === "docker" ? ["-o", "pid,comm"] : ["pid,comm"];

describe("the relay into a container that this machine cannot reach", () => {
  let project: ComposeProject;
  let containers: Containers;

  const runRedisCli = (service: string, ...words: string[]) =>
    project.exec("alpine", "redis-cli", "-h", service, ...words);
  const listProcesses = async (service: string) =>
    (await runEngine("top", await project.findContainer(service), ...TOP_COLUMNS)).trim().split("\n").slice(1);
  const waitForOnlyServers = () =>
    eventually(async () => {
      for (const service of SERVICES) assert.match((await listProcesses(service)).join(), /^\d+\s+redis-server\s*$/);
    });

  async function connect(service: string, host = "127.0.0.1", port = 6379) {
    const container = (await containers.engine.list(NEVER))?.find(({ compose }) => compose?.service === service);
    return containers.relays.connect(container ?? assert.fail(service), { host, port }, NEVER);
  }

  async function openSocket(service: string): Promise<Socket> {
    const outcome = await connect(service);
    return outcome.kind === "open" ? outcome.socket : assert.fail(outcome.kind);
  }

  before(async () => {
    setAddressAccess("desktop");
    project = new ComposeProject("shop", YAML);
    await project.up();
    for (const service of SERVICES)
      await eventually(async () => assert.equal(await runRedisCli(service, "set", "owner", service), "OK"));
    containers = new Containers({ environment: process.env, isEnabled: () => true, timeout: () => 600_000 }, true);
  });

  afterEach(async () => {
    containers.relays.end();
    await waitForOnlyServers();
  });

  for (const access of ["desktop", "firewall"] as const)
    it(`uses bash, nc or a neighbor after one question (${access})`, async () => {
      setAddressAccess(access);
      const { at, readText, questions, close } = await openProjectWindow(project);
      try {
        const owners = await Promise.all(SERVICES.map((name) => readText(at(name, "0", "owner"))));
        assert.deepEqual(owners, SERVICES);
        assert.deepEqual(
          questions.map(({ question }) => say(question)),
          ["Run a relay in the containers of shop?"],
        );
        assert.match(questions[0]?.detail.map(say).join() ?? "", /own dd with its bash or nc/);
        assert.match((await listProcesses("debian")).join(), /bash/);
        assert.match((await listProcesses("alpine")).join(), /nc/);
      } finally {
        await close();
        setAddressAccess("desktop");
      }
    });

  it("runs nothing if the user declines, and proposes a free port instead", async () => {
    const { at, readText, questions, close } = await openProjectWindow(project, { allowsRelays: false });
    try {
      for (const name of SERVICES)
        assert.match(say((await rejectionOf(readText(at(name, "0", "owner")))).fix), /“127\.0\.0\.1:6379:6379”/);
      assert.equal(questions.length, 1);
      assert.equal((await listProcesses("debian")).length, 1);
    } finally {
      await close();
    }
  });

  it("needs --allow-relay on the command line, whatever the file of profiles says", async () => {
    const file = join(project.folder, "settings.json");
    const connections = [{ system: "redis", url: "redis://debian:6379" }];
    const profiles = [{ name: "shop", compose: "compose.yaml", connections }];
    writeFileSync(file, JSON.stringify({ "clusterObserver.profiles": profiles, "clusterObserver.allowRelay": true }));
    const args = ["read", "cluster://shop/redis/0/owner", "--profiles", file, "--timeout", "5m"];
    const refused = await runMain(args, { environment: process.env });
    assert.match(refused.stderr, /shop-debian-1 is not published[\s\S]*--allow-relay/);
    assert.notEqual(refused.code, 0);
    assert.equal((await runMain([...args, "--allow-relay"], { environment: process.env })).stdout.trim(), "debian");
  });

  for (const service of ["debian", "alpine"]) {
    it(`carries all bytes both ways, and waits for a slow reader (${service})`, async () => {
      const value = randomBytes(8 * MEGABYTE);
      const socket = await openSocket(service);
      socket.write(
        Buffer.concat([
          Buffer.from(`*3\r\n$3\r\nSET\r\n$3\r\nbig\r\n$${value.length}\r\n`),
          value,
          Buffer.from("\r\n"),
        ]),
      );
      assert.equal(String(await readBytes(socket, 5)), "+OK\r\n");
      const digest = await runRedisCli(service, "eval", "return redis.sha1hex(redis.call('get', 'big'))", "0");
      assert.equal(digest, createHash("sha1").update(value).digest("hex"));

      const copies = 16;
      socket.pause().write("GET big\r\n".repeat(copies));
      // Without back pressure, the responses would move from the server's buffer into ours.
      const readWaiting = async () =>
        Math.max(...((await runRedisCli(service, "client", "list")).match(/(?<=omem=)\d+/g) ?? []).map(Number));
      const readTwice = async () => [await readWaiting(), await readWaiting()] as const;
      const [waiting] = await eventually("a steady buffer", readTwice, ([one, other]) => one > 0 && one === other);
      assert.ok(waiting > (copies / 2) * value.length, `${waiting}`);
      const response = Buffer.concat([Buffer.from(`$${value.length}\r\n`), value, Buffer.from("\r\n")]);
      assert.ok(
        (await readBytes(socket, copies * response.length)).equals(Buffer.concat(Array(copies).fill(response))),
      );
      socket.destroy();
      await waitForOnlyServers();
    });

    it(`takes a host as an argument, and never as a command (${service})`, async () => {
      const outcome = await connect(service, '$(redis-cli set hit 1)"; redis-cli set hit 1; "`redis-cli set hit 1`');
      if (outcome.kind === "open") await once(outcome.socket.on("error", () => {}).resume(), "close").catch(() => {});
      assert.equal(await runRedisCli(service, "exists", "hit"), "0");
    });
  }

  it("serves the next connection with the same process after the server has closed one", async () => {
    const shells = new Set<string | undefined>();
    for (let round = 0; round < 3; round++) {
      const socket = await openSocket("debian");
      shells.add((await listProcesses("debian")).find((line) => line.includes("bash"))?.split(/\s/)[0]);
      socket.write(`ECHO ${round}\r\nQUIT\r\n`);
      assert.equal(Buffer.concat(await socket.toArray()).toString(), `$1\r\n${round}\r\n+OK\r\n`);
    }
    assert.equal(shells.size, 1);
    assert.ok(!shells.has(undefined));
  });

  it("says that a port is closed, or that the container is paused", async () => {
    const connections = [
      { system: "redis", name: "closed", url: "redis://debian:6380" },
      { system: "redis", name: "closed-nc", url: "redis://alpine:6380" },
      { system: "redis", name: "paused", url: "redis://debian:6379" },
    ];
    const { observer, at, close } = await openProjectWindow(project, {
      profiles: [{ name: "own", compose: "compose.yaml", connections }],
    });
    const explain = async (name: string) => (await rejectionOf(observer.check(at(`own/${name}`), NEVER))).message;
    try {
      assert.match(await explain("closed"), /shop-debian-1 accepts no connection at port 6380/);
      assert.match(await explain("closed-nc"), /closed|reset/i);
      await project.compose("pause", "debian");
      assert.match(await explain("paused"), /shop-debian-1 is paused/);
    } finally {
      await runEngine("unpause", await project.findContainer("debian"));
      await close();
    }
  });
});

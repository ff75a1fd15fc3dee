// @needs engine @gate

import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import { networkInterfaces } from "node:os";
import { Redis } from "ioredis";
import { runClient } from "../../../dev/containers/clients";
import { isListening } from "../../../dev/servers/process";
import { setAddressAccess } from "../../support/containers/addresses";
import { ComposeProject } from "../../support/containers/compose";
import { eventually } from "../../support/eventually";

const YAML = `services:
  debian: { image: redis, ports: ["6379"] }
  alpine: { image: "redis:7-alpine" }
  distroless: { image: "redis:7-distroless" }
`;

async function ping(host: string, port: number): Promise<string> {
  const client = new Redis({ host, port, lazyConnect: true, retryStrategy: () => null });
  client.on("error", () => {});
  try {
    await client.connect();
    return await client.ping();
  } finally {
    client.disconnect();
  }
}

const hasContainerInterface = (): boolean =>
  Object.values(networkInterfaces()).some((addresses) => addresses?.some(({ address }) => address.startsWith("10.")));

describe("the tests' container engine", () => {
  let project: ComposeProject;

  async function start(): Promise<void> {
    await project.up();
    for (const host of ["debian", "alpine", "distroless"])
      await eventually(async () => assert.equal(await project.exec("alpine", "redis-cli", "-h", host, "ping"), "PONG"));
  }

  /** What the tests' process can reach. The containers must reach each other by name in any case. */
  async function probeAccess() {
    assert.equal(await project.exec("debian", "redis-cli", "-h", "alpine", "ping"), "PONG");
    return {
      published: await ping("127.0.0.1", await project.findPublishedPort("debian", 6379)),
      address: await isListening(6379, await project.findAddress("debian")),
      hasInterface: hasContainerInterface(),
    };
  }

  before(async () => {
    project = new ComposeProject("shop", YAML);
    await start();
  });

  it("has routes only to itself and to its containers", async () => {
    const readRoutes = async (family: string): Promise<{ dst: string; dev: string; gateway?: string }[]> =>
      JSON.parse(await runClient("ip", [family, "-json", "route", "show", "table", "all"]));
    const routes = [...(await readRoutes("-4")), ...(await readRoutes("-6"))];
    const destinations: Readonly<Record<string, RegExp>> = {
      lo: /^(127\.|::1$)/,
      machine: /^192\.0\.2\.1$/,
      bridge: /^10\.8[89]\./,
    };
    const getKind = (dev: string) => (/^(podman\d|docker0$|br-)/.test(dev) ? "bridge" : dev.replace(/\d+$/, ""));
    const isOwn = ({ dst, dev }: (typeof routes)[number]) => destinations[getKind(dev)]?.test(dst);
    assert.ok(routes.some(({ dev }) => getKind(dev) === "bridge"));
    assert.deepEqual(
      routes.filter((route) => route.gateway || !isOwn(route)),
      [],
    );
  });

  it("hides the machine's processes and the usual socket of Docker", () => {
    assert.equal(readFileSync("/proc/1/comm", "utf8"), "catatonit\n");
    assert.equal(existsSync("/var/run/docker.sock"), false);
  });

  it("has a Redis with only bash, one with only nc, and one without a shell", async () => {
    const script = 'for name in bash nc; do if command -v "$name" >/dev/null; then echo "$name"; fi; done';
    assert.equal(await project.exec("debian", "sh", "-c", script), "bash");
    assert.equal(await project.exec("alpine", "sh", "-c", script), "nc");
    await assert.rejects(project.exec("distroless", "sh", "-c", script), (error: Error & { stdout: string }) =>
      // Docker reports it on the standard output.
      /not found/.test(error.message + error.stdout),
    );
  });

  it("blocks the containers' addresses and allows them again, while published ports work", async () => {
    setAddressAccess("firewall");
    assert.deepEqual(await probeAccess(), { published: "PONG", address: false, hasInterface: true });
    setAddressAccess("desktop");
    assert.deepEqual(await probeAccess(), { published: "PONG", address: false, hasInterface: false });
    await project.down();
    await start();
    assert.deepEqual(await probeAccess(), { published: "PONG", address: false, hasInterface: false });
    setAddressAccess("direct");
    assert.equal(await ping(await project.findAddress("debian"), 6379), "PONG");
    assert.equal(await ping("127.0.0.1", await project.findPublishedPort("debian", 6379)), "PONG");
    assert.equal(hasContainerInterface(), true);
  });
});

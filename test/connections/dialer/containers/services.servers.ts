// @needs engine @gate

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { runClient } from "../../../../dev/containers/clients";
import { getOutage } from "../../../../src/connections/connection-state";
import { nameContainers } from "../../../../src/observer/edits/name-containers";
import { runMain } from "../../../cli/run-main";
import { setAddressAccess } from "../../../support/containers/addresses";
import { ComposeProject } from "../../../support/containers/compose";
import { openProjectWindow, type ProjectWindow } from "../../../support/containers/project-window";
import { eventually } from "../../../support/eventually";
import { rejectionOf } from "../../../support/published-ports";
import { NEVER, say } from "../../../support/session";

const PASSWORD = "only-for-parcels-7f3a";

describe("a connection to a Compose service", () => {
  const projects: ComposeProject[] = [];
  const windows: ProjectWindow[] = [];

  function define(name: string, redis: string): ComposeProject {
    projects.push(new ComposeProject(name, `services:\n  redis: ${redis}\n`));
    return projects.at(-1) ?? assert.fail();
  }

  async function start(project: ComposeProject, owner: string, ...login: string[]): Promise<void> {
    await project.up();
    await eventually(async () =>
      assert.equal(await project.exec("redis", "redis-cli", ...login, "set", "owner", owner), "OK"),
    );
  }

  async function open(...args: Parameters<typeof openProjectWindow>) {
    const window = await openProjectWindow(...args);
    windows.push(window);
    return { ...window, readOwner: (connection = "redis") => window.readText(window.at(connection, "0", "owner")) };
  }

  afterEach(async () => {
    for (const window of windows.splice(0)) await window.close();
    for (const project of projects.splice(0)) await project.down();
    setAddressAccess("direct");
  });

  it("follows a random port through down and up, also on the command line", async () => {
    setAddressAccess("desktop");
    const shop = define("shop", '{ image: redis, ports: ["6379"] }');
    const { observer, readOwner, questions } = await open(shop);
    const [connection = assert.fail()] = observer.connections();
    assert.match(
      (await rejectionOf(readOwner())).message,
      /No container of compose\.yaml is running under the name redis/,
    );
    assert.equal(getOutage(observer.state(connection))?.kind, "notRunning");

    await start(shop, "first");
    assert.equal(await readOwner(), "first");
    await shop.down();
    await start(shop, "second");
    await eventually(async () => assert.equal(await readOwner(), "second"));
    assert.deepEqual(questions, []);
    assert.match(await observer.describeEngine(), /works/);

    const file = join(shop.folder, "profiles.json");
    const connections = [{ system: "redis", url: "redis://redis:6379", compose: "compose.yaml" }];
    writeFileSync(file, JSON.stringify([{ name: "shop", connections }]));
    const args = ["read", "cluster://shop/redis/0/owner", "--profiles", file, "--timeout", "5m"];
    const { code, stdout, stderr } = await runMain(args, { environment: process.env });
    assert.deepEqual([code, stdout.trim(), stderr], [0, "second", ""]);
  });

  for (const [saved, offersWithEngine] of [
    ["today", true],
    ["by 0.9.0", false],
  ] as const)
    it(`saved ${saved}, sends nothing to another project that has taken its port`, async () => {
      const ports = 'ports: ["6379:6379"]';
      const parcels = define(
        "parcels",
        `{ image: redis, ${ports}, command: "redis-server --requirepass ${PASSWORD}" }`,
      );
      const invoices = define("invoices", `{ image: redis, ${ports} }`);
      const { observer, at, readOwner, edit, log } = await open(parcels, { offersWithEngine });
      await start(parcels, "parcels", "--no-auth-warning", "-a", PASSWORD);
      assert.equal(await readOwner(), "parcels");
      const plan = await (await observer.loadEdits(at("redis"), NEVER)).plan(
        "delete",
        [at("redis", "0", "owner")],
        {},
        NEVER,
      );

      await parcels.down();
      await start(invoices, "invoices");
      const taken = /Port 6379 now belongs to the project invoices\. The service redis of parcels is not running\./;
      await eventually(async () => assert.match((await rejectionOf(readOwner())).message, taken));
      assert.match((await rejectionOf(edit("delete", at("redis", "0", "owner")))).message, taken);
      await plan.apply(() => {}, NEVER).catch(() => {});
      const statistics = await invoices.exec("redis", "redis-cli", "info", "commandstats");
      assert.deepEqual(statistics.match(/(?<=cmdstat_)[\w|]+/g), ["set"]);
      assert.equal(await invoices.exec("redis", "redis-cli", "get", "owner"), "invoices");

      await invoices.down();
      await start(parcels, "parcels again", "--no-auth-warning", "-a", PASSWORD);
      await eventually(async () => assert.equal(await readOwner(), "parcels again"));
      assert.ok(!log.join().includes(PASSWORD));
    });

  it("leaves a typed address alone, and names its container in a plan", async () => {
    const parcels = define("parcels", '{ image: redis, ports: ["6379:6379"] }');
    const invoices = define("invoices", '{ image: redis, ports: ["6379:6379"] }');
    await start(invoices, "invoices");
    const profiles = [{ name: "typed", connections: [{ system: "redis", url: "redis://localhost:6379" }] }];
    const { observer, at, readOwner } = await open(parcels, { profiles });
    assert.equal(await readOwner("typed/redis"), "invoices");
    assert.deepEqual((await nameContainers(observer, at("typed/redis"))).map(say), [
      "Redis runs in the container invoices-redis-1 of the project invoices.",
    ]);

    for (const options of [{ settings: { "containers.enabled": false } }, { isTrusted: false }]) {
      const without = await open(parcels, { ...options, profiles });
      assert.equal(await without.readOwner(), "invoices");
      assert.deepEqual(await nameContainers(without.observer, at("typed/redis")), []);
    }
  });

  it("uses the container's own address where this machine is on its network", async () => {
    const shop = define("shop", "{ image: redis }");
    await start(shop, "unpublished");
    const { readOwner, questions } = await open(shop);
    assert.equal(await readOwner(), "unpublished");
    assert.deepEqual(questions, []);
    const clients = await runClient("redis-cli", ["-h", await shop.findAddress("redis"), "client", "list"]);
    assert.match(clients, /addr=10\.\d+\.\d+\.1:\d+ .*name=cluster-observer/);
  });

  it("does not dial that address on a bridge that may be another engine's", async () => {
    const shop = define("shop", "{ image: redis }");
    await start(shop, "unpublished");
    const address = await shop.findAddress("redis");
    const ip = (...words: string[]) => execFileSync("ip", words, { encoding: "utf8" });
    const [{ dev }] = JSON.parse(ip("-json", "route", "get", address));
    const rename = (from: string, to: string) => {
      ip("link", "set", from, "down");
      ip("link", "set", from, "name", to, "up");
    };
    rename(dev, "br-0123456789ab");
    try {
      const { readOwner, questions } = await open(shop);
      await readOwner().catch(() => {});
      assert.equal(questions.length, 1);
      assert.doesNotMatch(await shop.exec("redis", "redis-cli", "client", "list"), /addr=10\.\d+\.\d+\.1:\d+ /);
    } finally {
      rename("br-0123456789ab", dev);
    }
  });
});

// @needs engine

import assert from "node:assert/strict";
import { removeContainers, runClient, runEngine } from "../../../../dev/containers/clients";
import { resolveImage } from "../../../../dev/containers/images";
import { loadImages } from "../../../../dev/containers/load-images";
import { getEngineName } from "../../../../dev/containers/namespace";
import { getPausedContainers } from "../../../../src/connections/connection-state";
import { ComposeProject } from "../../../support/containers/compose";
import { openProjectWindow, type ProjectWindow } from "../../../support/containers/project-window";
import { eventually, TIMEOUT_MS } from "../../../support/eventually";
import { rejectionOf } from "../../../support/published-ports";
import { NEVER } from "../../../support/session";

const define = (fields: string) => `services: { redis: { image: redis, ${fields} } }\n`;
const RANDOM = define('ports: ["6379"]');

describe("a connection among several projects and replicas", () => {
  let window: ProjectWindow;

  /** Starts a project, and writes each container's name into its Redis. */
  async function start(project: ComposeProject, options: readonly string[], ...containers: readonly string[]) {
    await project.compose(...options, "up", "--detach", "--pull", "never");
    for (const name of containers)
      await eventually(async () =>
        assert.match(await runEngine("exec", name, "redis-cli", "set", "owner", name), /OK/),
      );
  }

  const toProfile = (name: string, compose?: string, host = "redis") => ({
    name,
    compose,
    connections: [{ system: "redis", url: `redis://${host}:6379` }],
  });
  const read = (connection: string) => window.readText(window.at(connection, "0", "owner"));
  const waitForFailure = (connection: string, pattern: RegExp) =>
    eventually(async () => assert.match((await rejectionOf(read(connection))).message, pattern));

  before(() => loadImages(resolveImage("redis")));

  afterEach(async () => {
    await window.close();
    await removeContainers();
  });

  it("reads the project of its own file, or none", async () => {
    const shop = new ComposeProject("shop", RANDOM, { "compose.test.yaml": `name: shop-test\n${RANDOM}` });
    const profiles = [toProfile("test", "compose.test.yaml"), toProfile("typo", "nope.yaml")];
    window = await openProjectWindow(shop, { profiles });
    await start(shop, [], "shop-redis-1");
    await start(shop, ["-f", "compose.test.yaml"], "shop-test-redis-1");
    assert.deepEqual([await read("redis"), await read("test/redis")], ["shop-redis-1", "shop-test-redis-1"]);
    await shop.compose("-f", "compose.test.yaml", "down");
    await waitForFailure(
      "test/redis",
      new RegExp(`No container .* “${getEngineName()} compose -f \\S+compose\\.test\\.yaml up”`),
    );
    await waitForFailure("typo/redis", /nope\.yaml does not exist/);

    await start(shop, ["-p", "ci"], "ci-redis-1");
    await shop.down();
    await waitForFailure("redis", /Other projects of this file are running: ci\. .*#ci/);
  });

  it("follows its project to another fixed port, but no other project of its file", async () => {
    const blog = new ComposeProject("blog", define(`ports: ["127.0.0.1:\${PORT:-6390}:6379"]`));
    window = await openProjectWindow(blog);
    blog.write("shell.env", "PORT=6391");
    await start(blog, ["--env-file", "shell.env"], "blog-redis-1");
    assert.equal(await read("redis"), "blog-redis-1");
    assert.equal(window.observer.describeEndpoint(window.observer.connections()[0] ?? assert.fail()), "127.0.0.1:6391");
    await blog.down();
    await start(blog, ["-p", "review"], "review-redis-1");
    const taken = /Port 6390 now belongs to the project review\..*compose\.yaml#review/;
    await waitForFailure("redis", taken);
    await window.observer.disconnect(window.observer.connections()[0] ?? assert.fail());
    assert.match((await rejectionOf(read("redis"))).message, taken);
  });

  for (const [kind, ports] of [
    ["random", "6379"],
    ["fixed", "6392:6379"],
  ])
    for (const way of ["replaces the containers", "takes another name"])
      it(`works in a second clone with a ${kind} port once it ${way}, as advised`, async () => {
        const [first, second] = [1, 2].map(() => new ComposeProject("shop", define(`ports: ["${ports}"]`)));
        assert.ok(first && second);
        window = await openProjectWindow(second);
        await start(first, [], "shop-redis-1");
        await first.stop();
        await start(second, [], "shop-redis-1");
        const { message } = await rejectionOf(read("redis"));
        assert.ok(message.includes(`was created in ${first.folder}`), message);
        const [, program, words = ""] = /“(\w+) compose (.*?)”.*COMPOSE_PROJECT_NAME in its \.env/.exec(message) ?? [];
        assert.equal(program, getEngineName());
        if (way === "takes another name") {
          await second.stop();
          second.write(".env", "COMPOSE_PROJECT_NAME=clone\n");
          await start(second, [], "clone-redis-1");
        } else {
          // Podman 4.3 has no command `compose`.
          await runClient("docker-compose", [...words.split(" "), "--detach"], second.folder);
          await eventually(async () =>
            assert.equal(await second.exec("redis", "redis-cli", "set", "owner", "new"), "OK"),
          );
        }
        await eventually(async () => assert.match(await read("redis"), /^(clone-redis-1|new)$/));
      });

  it("stays with its replica", async () => {
    const wiki = new ComposeProject("wiki", define('ports: ["6379"], deploy: { replicas: 2 }'));
    window = await openProjectWindow(wiki, { profiles: [toProfile("second", "compose.yaml", "wiki-redis-2")] });
    await start(wiki, [], "wiki-redis-1", "wiki-redis-2");
    assert.equal(await read("redis"), "wiki-redis-1");
    await runEngine("stop", "-t", "0", "wiki-redis-1");
    await waitForFailure("redis", /first replica\. Others are running: wiki-redis-2/);
    assert.equal(await read("second/redis"), "wiki-redis-2");
  });

  it("learns that the container of a typed address is paused, and continues with it", async () => {
    const mail = new ComposeProject("mail", define('ports: ["6379:6379"]'));
    let timeout = TIMEOUT_MS;
    window = await openProjectWindow(mail, {
      profiles: [toProfile("typed", undefined, "localhost")],
      timeout: () => timeout,
    });
    const { observer, at } = window;
    const connection = observer.connection(at("typed/redis")) ?? assert.fail();
    await start(mail, [], "mail-redis-1");
    await read("typed/redis");
    await runEngine("pause", "mail-redis-1");
    try {
      // The engine's requests have this timeout too.
      timeout = 3_000;
      assert.equal((await rejectionOf(read("typed/redis"))).code, "timeout");
      await eventually(async () => assert.deepEqual(getPausedContainers(observer.state(connection)), ["mail-redis-1"]));
    } finally {
      timeout = TIMEOUT_MS;
      await runEngine("unpause", "mail-redis-1");
    }
    await observer.check(at("typed/redis"), NEVER);
    assert.equal(observer.state(connection).state, "connected");
  });
});

import assert from "node:assert/strict";
import { hash } from "node:crypto";
import { chmodSync } from "node:fs";
import { inspect } from "node:util";
import { EngineClient } from "../../../src/connections/containers/engine-client";
import { hasCode, isFailure } from "../../../src/core/failure";
import {
  ALL_FORMS,
  type ContainerSpec,
  composeService,
  type EngineForm,
  idOf,
} from "../../support/containers/engine-forms";
import { FakeEngine, sendJson } from "../../support/containers/fake-engine";
import { eventually, TIMEOUT_MS } from "../../support/eventually";
import { itExceptOnWindows } from "../../support/platform";
import { NEVER } from "../../support/session";

const SECRET = "plum-otter-4417";
const LIST = "/containers/json";
const NOBODY = 65_534;

const CACHE = composeService("/home/ada/shop", "cache", {
  files: ["/home/ada/shop/compose.yaml", "/home/ada/shop/compose.override.yaml"],
  ports: { 6379: 32_768, 16379: null },
  hostname: "Cache-Host",
  aliases: ["sessions"],
  entrypoint: ["docker-entrypoint.sh"],
  command: ["redis-server", "--save", "", "--requirepass", SECRET],
  variables: [`TOKEN=${SECRET}`],
});
const BARE: ContainerSpec = { name: "bare", state: "exited" };

let fake: FakeEngine;

function useEngine(form?: EngineForm): void {
  beforeEach(async () => {
    fake = await new FakeEngine(form).start();
    fake.containers = [CACHE, BARE];
  });
  afterEach(() => fake.stop());
}

async function listContainers() {
  const engine = fake.connect();
  const [cache, bare] = (await engine.list(NEVER)) ?? [];
  assert.ok(cache && bare);
  return { engine, cache, bare };
}

for (const form of ALL_FORMS)
  describe(`the responses of ${form}`, () => {
    const isPodman = form === "Podman 4";
    useEngine(form);

    it("give a container with its ports, networks and service", async () => {
      const { cache } = await listContainers();
      assert.deepEqual(cache, {
        id: idOf(CACHE),
        name: "shop-cache-1",
        image: isPodman ? "docker.io/library/redis:7" : "redis:7",
        state: "running",
        createdAt: 1_800_000_000_000,
        ports: [
          ...(isPodman ? [""] : ["0.0.0.0", "::"]).map((hostAddress) => ({
            port: 6379,
            hostPort: 32_768,
            hostAddress,
          })),
          // Podman lists only published ports.
          ...(isPodman ? [] : [{ port: 16_379, hostPort: undefined, hostAddress: "" }]),
        ],
        networks: [
          {
            id: hash("sha256", "shop_default"),
            name: "shop_default",
            address: "172.20.0.2",
            prefixLength: 24,
            gateway: "172.20.0.1",
            otherAddress: "",
          },
        ],
        compose: {
          project: "shop",
          service: "cache",
          folder: "/home/ada/shop",
          files: ["/home/ada/shop/compose.yaml", "/home/ada/shop/compose.override.yaml"],
          isOneOff: false,
          isFurtherReplica: false,
        },
        test: undefined,
      });
    });

    it("give a stopped container, whose details are null", async () => {
      const { engine, bare } = await listContainers();
      assert.deepEqual([bare.name, bare.state, bare.ports, bare.compose], ["bare", "stopped", [], undefined]);
      const hostname = idOf(BARE).slice(0, 12);
      assert.deepEqual(await engine.inspect(bare, NEVER), { hostname, aliases: [], command: [], variables: [] });
    });

    it("give the command and the variables only to an inspection, and none is kept", async () => {
      const { engine, cache } = await listContainers();
      const details = await engine.inspect(cache, NEVER);
      assert.deepEqual(details?.command, [
        "docker-entrypoint.sh",
        "redis-server",
        "--save",
        "",
        "--requirepass",
        SECRET,
      ]);
      assert.deepEqual(details.variables, [`TOKEN=${SECRET}`]);
      const names = await engine.listFurtherNames(cache, NEVER);
      assert.ok(names.includes("cache-host") && names.includes("sessions"), String(names));
      assert.ok(!inspect([cache, engine], { depth: null }).includes(SECRET));
    });

    it("are requested in the engine's own version, with GET alone, and leave no socket open", async () => {
      const { engine, cache } = await listContainers();
      await engine.inspect(cache, NEVER);
      await engine.refresh(cache, NEVER);
      const prefix = { "Docker 28": "GET /v1.51", "Docker 29": "GET /v1.52", "Podman 4": "GET /v1.41" }[form];
      const paths = [LIST, `/containers/${cache.id}/json`, LIST];
      assert.deepEqual(fake.requests, ["GET /_ping", ...paths.map((path) => prefix + path)]);
      await eventually("no socket", () => fake.sockets.size === 0);
    });

    it("tell that a container has been paused, or is gone", async () => {
      const { engine, cache } = await listContainers();
      fake.containers = [BARE, { ...CACHE, state: "paused" }];
      assert.equal((await engine.refresh(cache, NEVER))?.state, "paused");
      fake.containers = [BARE];
      assert.equal(await engine.refresh(cache, NEVER), undefined);
      assert.equal(await engine.inspect(cache, NEVER), undefined);
    });
  });

describe("a container engine", () => {
  useEngine();

  it("is not asked while the setting is off", async () => {
    let isEnabled = true;
    const engine = fake.connect({ isEnabled: () => isEnabled });
    const [cache] = (await engine.list(NEVER)) ?? [];
    assert.ok(cache);
    isEnabled = false;
    fake.requests.length = 0;
    assert.equal(await engine.list(NEVER, 0), undefined);
    await assert.rejects(engine.inspect(cache, NEVER), isFailure);
    assert.deepEqual(fake.requests, []);
  });

  it("gives one list to all for whom it is recent enough", async () => {
    const engine = fake.connect();
    await Promise.all([engine.list(NEVER, 0), engine.list(NEVER, 0)]);
    await engine.list(NEVER, 0);
    assert.equal(fake.count(LIST), 1);
    fake.containers = [];
    assert.deepEqual(await engine.list(NEVER), []);
  });

  it("has no list while it is missing, and has one once it is started", async () => {
    await fake.stop();
    const engine = fake.connect();
    assert.equal(await engine.list(NEVER), undefined);
    assert.equal(await engine.isAvailable(NEVER), false);
    await fake.start();
    assert.equal((await engine.list(NEVER))?.length, 2);
  });

  itExceptOnWindows("a pipe has no mode")("has no list if its socket is denied", async () => {
    chmodSync(fake.path, 0);
    // No mode keeps root out.
    const isRoot = process.geteuid?.() === 0;
    if (isRoot) process.seteuid?.(NOBODY);
    try {
      assert.equal(await fake.connect().list(NEVER), undefined);
    } finally {
      if (isRoot) process.seteuid?.(0);
    }
    assert.deepEqual(fake.requests, []);
  });

  for (const path of ["/_ping", LIST])
    it(`has no list if it forbids ${path}`, async () => {
      fake.faults.set(path, (response) => sendJson(response, 403, { message: "forbidden by policy" }));
      assert.equal(await fake.connect().list(NEVER), undefined);
      assert.equal(fake.count(path), 1);
    });

  it("has no list if its version is missing or could change a path", async () => {
    for (const version of ["", "1.52/containers/prune?"]) {
      fake.faults.set("/_ping", (response) => response.setHeader("Api-Version", version).end("OK"));
      assert.equal(await fake.connect().list(NEVER), undefined);
    }
    assert.deepEqual(fake.requests, ["GET /_ping", "GET /_ping"]);
  });

  it("has no list if it is silent from the start, and is then left alone", async () => {
    let timeout = 40;
    fake.faults.set("/_ping", () => {});
    const engine = fake.connect({ timeout: () => timeout });
    assert.equal(await engine.list(NEVER), undefined);
    timeout = TIMEOUT_MS;
    fake.faults.clear();
    assert.equal(await engine.list(NEVER), undefined);
    await eventually("no socket", () => fake.sockets.size === 0);
  });

  it("fails if it falls silent later, since a port may have changed hands", async () => {
    let timeout = TIMEOUT_MS;
    const engine = fake.connect({ timeout: () => timeout });
    await engine.list(NEVER);
    fake.faults.set("/_ping", () => {});
    timeout = 20;
    await assert.rejects(engine.list(NEVER), { code: "timeout" });
    assert.equal(await engine.isAvailable(NEVER), true);
  });

  it("is asked again if a list fails, as Podman's does during a removal", async () => {
    fake.faults.set(LIST, (response) => {
      fake.faults.clear();
      sendJson(response, 500, { message: "no such container" });
    });
    assert.equal((await fake.connect().list(NEVER))?.length, 2);
  });

  it("fails without quoting a response that is not a list", async () => {
    fake.faults.set(LIST, (response) => sendJson(response, 200, { Env: [SECRET] }));
    await assert.rejects(fake.connect().list(NEVER), isDiscreetFailure);
  });

  it("stops waiting and closes its socket when the caller gives up", async () => {
    const caller = new AbortController();
    fake.faults.set(LIST, () => caller.abort());
    await assert.rejects(fake.connect().list(caller.signal), { code: "cancelled" });
    await eventually("no socket", () => fake.sockets.size === 0);
  });
});

/** A parser's message quotes only a few characters, so the secret's beginning is looked for. */
const isDiscreetFailure = (error: unknown): boolean =>
  hasCode(error, "unavailable") && !inspect(error, { depth: null }).includes(SECRET.slice(0, 8));

describe("the client of a container engine", () => {
  useEngine();
  const connect = () => EngineClient.connect(fake.address, NEVER);
  const list = async () => (await connect()).readJson({ name: "list" }, NEVER);

  it("sends no request with an invalid ID", async () => {
    const client = await connect();
    const valid = idOf(CACHE);
    for (const id of [undefined, "", "shop-cache-1", `${valid}/kill?`, `../${valid}`, `${valid}\n`, `${valid}0`])
      for (const name of ["inspect", "createExec", "startExec"] as const)
        await assert.rejects(client.readJson({ name, id }, NEVER), { code: "protocol" });
    assert.deepEqual(fake.requests, ["GET /_ping"]);
  });

  it("reports that the engine refuses its version", async () => {
    fake.faults.set("/_ping", (response) => response.setHeader("Api-Version", "1.41").end("OK"));
    await assert.rejects(
      list(),
      (error) => isFailure(error) && /1\.41 is refused/.test(inspect(error, { depth: null })),
    );
  });

  it("follows no redirect", async () => {
    fake.faults.set(LIST, (response) => response.writeHead(307, { location: "/info" }).end("[]"));
    await assert.rejects(list(), isFailure);
    assert.equal(fake.count("/info"), 0);
  });

  it("does not quote a broken response", async () => {
    for (const status of [200, 500]) {
      fake.faults.set(LIST, (response) => response.writeHead(status).end(`[${SECRET}]`));
      await assert.rejects(list(), isDiscreetFailure);
    }
  });

  it("does not take a cut response for a whole one", async () => {
    fake.faults.set(LIST, (response) => response.write("[]", () => response.destroy()));
    await assert.rejects(list(), isDiscreetFailure);
  });

  it("refuses a huge response, and closes its socket", async () => {
    fake.faults.set(LIST, (response) => response.end(`["${SECRET}"${" ".repeat(33 * 1024 * 1024)}]`));
    await assert.rejects(list(), isDiscreetFailure);
    await eventually("no socket", () => fake.sockets.size === 0);
  });

  it("keeps the bytes that arrive together with an upgrade", async () => {
    fake.server.on("upgrade", (_request, socket) =>
      socket.end("HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\nfirst bytes"),
    );
    const socket = await (await connect()).upgrade({ name: "startExec", id: idOf(CACHE), body: {} }, NEVER);
    assert.equal((await socket.toArray()).join(""), "first bytes");
  });
});

describe("the outcome for a problem report", () => {
  useEngine();

  it("says how the last request for a list has ended", async () => {
    const engine = fake.connect();
    const list = () =>
      engine.list(NEVER).then(
        () => engine.outcome,
        () => engine.outcome,
      );
    assert.equal(await list(), "works");
    fake.faults.set(LIST, (response) => sendJson(response, 403, { message: SECRET }));
    assert.equal(await list(), "denies access");
    fake.faults.set(LIST, (response) => sendJson(response, 500, { message: SECRET }));
    assert.equal(await list(), "failed (unavailable)");
    await fake.stop();
    assert.match((await list()) ?? "", /^not found/);
  });
});

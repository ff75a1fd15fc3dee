import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { join } from "node:path";
import { listEngineAddresses, parseOwnContainerIds } from "../../../src/connections/containers/find-engine";
import type { Environment } from "../../../src/connections/profile";
import { useFolder } from "../../support/containers/folders";

describe("the addresses of a container engine", () => {
  const { at, write } = useFolder();

  /** Only lists them: nothing is dialed. */
  async function list(env: Environment, platform: NodeJS.Platform = "linux"): Promise<readonly string[]> {
    const addresses = await listEngineAddresses({ HOME: at(), USERPROFILE: at(), ...env }, platform);
    return addresses.map(({ host, port, socket }) => socket ?? `${host}:${port}`);
  }

  function writeContext(name: string, url: string, folder = ".docker"): void {
    const digest = createHash("sha256").update(name).digest("hex");
    write(`${folder}/contexts/meta/${digest}/meta.json`, JSON.stringify({ Endpoints: { docker: { Host: url } } }));
  }

  const chooseContext = (name: string, folder = ".docker") =>
    write(`${folder}/config.json`, JSON.stringify({ currentContext: name }));

  it("are only that of DOCKER_HOST, even with DOCKER_CONTEXT", async () => {
    writeContext("colima", "unix:///colima.sock");
    assert.deepEqual(await list({ DOCKER_HOST: "unix:///mine.sock", DOCKER_CONTEXT: "colima" }), ["/mine.sock"]);
  });

  it("begin with the current context, which DOCKER_CONTEXT overrides", async () => {
    writeContext("colima", "unix:///colima.sock");
    writeContext("orbstack", "unix:///orb.sock");
    chooseContext("colima");
    assert.equal((await list({}))[0], "/colima.sock");
    assert.equal((await list({ DOCKER_HOST: "" }))[0], "/colima.sock");
    assert.equal((await list({ DOCKER_CONTEXT: "orbstack" }))[0], "/orb.sock");
    assert.equal((await list({ DOCKER_CONTEXT: "default" }))[0], "/var/run/docker.sock");
  });

  it("come from the folder in DOCKER_CONFIG", async () => {
    writeContext("work", "unix:///work.sock", "elsewhere");
    chooseContext("work", "elsewhere");
    assert.equal((await list({ DOCKER_CONFIG: at("elsewhere") }))[0], "/work.sock");
  });

  it("are read from a configuration with a byte order mark", async () => {
    writeContext("colima", "unix:///colima.sock");
    write(".docker/config.json", '\ufeff{"currentContext":"colima"}\r\n');
    assert.equal((await list({}))[0], "/colima.sock");
  });

  it("are the usual ones if the configuration is broken", async () => {
    for (const content of ["{", "null", '{"currentContext":7}', '{"currentContext":"removed"}']) {
      write(".docker/config.json", content);
      assert.equal((await list({}))[0], "/var/run/docker.sock", content);
    }
  });

  it("are this machine for each of Docker's ways to write that", async () => {
    for (const [url, expected] of [
      ["localhost:2376", "localhost:2376"],
      ["tcp://:2376", "127.0.0.1:2376"],
      [":2376", "127.0.0.1:2376"],
      ["tcp://0.0.0.0:2376", "127.0.0.1:2376"],
      ["tcp://", "127.0.0.1:2375"],
      ["tcp://[::]:2376", "::1:2376"],
      ["build.invalid:2375", ""],
      ["tcp://0.0.0.0.invalid:2375", ""],
    ]) {
      const addresses = await listEngineAddresses({ DOCKER_HOST: url });
      assert.equal(addresses.map(({ host, port }) => `${host}:${port}`).join(), expected, url);
    }
  });

  it("are none if the engine is on another machine", async () => {
    for (const url of ["ssh://ada@build.invalid", "tcp://build.invalid:2375", "npipe:////build/pipe/docker_engine"]) {
      writeContext("remote", url);
      assert.deepEqual(await list({ DOCKER_HOST: url }), [], url);
      assert.deepEqual(await list({ DOCKER_CONTEXT: "remote" }), [], url);
    }
  });

  it("include a TCP port of this machine, unless it needs TLS", async () => {
    assert.deepEqual(await list({ DOCKER_HOST: "tcp://127.0.0.1:4243/" }), ["127.0.0.1:4243"]);
    assert.deepEqual(await list({ DOCKER_HOST: "tcp://localhost" }), ["localhost:2375"]);
    assert.deepEqual(await list({ DOCKER_HOST: "tcp://localhost:2376", DOCKER_TLS_VERIFY: "1" }), []);
  });

  it("are named pipes on Windows", async () => {
    assert.deepEqual(await list({}, "win32"), ["\\\\.\\pipe\\docker_engine", "\\\\.\\pipe\\podman-machine-default"]);
    writeContext("desktop-linux", "npipe:////./pipe/dockerDesktopLinuxEngine");
    chooseContext("desktop-linux");
    assert.equal((await list({ HOME: at("msys") }, "win32"))[0], "\\\\.\\pipe\\dockerDesktopLinuxEngine");
  });

  it("include the desktops and Podman's machine on macOS", async () => {
    const found = await list({ TMPDIR: at("tmp") }, "darwin");
    const wanted = [".docker/run/docker.sock", ".colima/default/docker.sock", ".rd/docker.sock"];
    for (const path of [...wanted, "tmp/podman/podman-machine-default-api.sock"])
      assert.ok(found.includes(at(path)), path);
  });

  it("end with the user's Podman and then root's on Linux, or with CONTAINER_HOST", async () => {
    const env = { XDG_RUNTIME_DIR: "/run/user/1000" };
    const podman = [join("/run/user/1000/podman/podman.sock"), "/run/podman/podman.sock"];
    assert.deepEqual((await list(env)).slice(-2), podman);
    const listPodman = async (url: string) =>
      (await list({ ...env, CONTAINER_HOST: url })).filter((path) => !path.endsWith("docker.sock"));
    assert.deepEqual(await listPodman("unix:///mine.sock"), ["/mine.sock"]);
    assert.deepEqual(await listPodman("ssh://core@build.invalid/run/podman/podman.sock"), []);
  });
});

describe("the ID of the container in which this process runs", () => {
  const id = "3f".repeat(32);
  const mount = (source: string, target: string) => `812 790 8:1 ${source} ${target} rw,relatime - ext4 /dev/sda1 rw\n`;

  it("is in the mounts of Docker and Podman", () => {
    assert.deepEqual(parseOwnContainerIds(mount(`/var/lib/docker/containers/${id}/hostname`, "/etc/hostname")), [id]);
    assert.deepEqual(parseOwnContainerIds(mount(`/overlay-containers/${id}/userdata/hosts`, "/etc/hosts")), [id]);
  });

  it("is not that of a container whose mounts the host sees", () => {
    const shm = mount("/", `/var/lib/docker/containers/${id}/mounts/shm`);
    assert.deepEqual(parseOwnContainerIds(shm + mount(`/var/lib/docker/volumes/${id}/_data`, "/data")), []);
  });
});

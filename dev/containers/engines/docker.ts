// Docker is unpacked among the downloads. Installing it would replace the machine's own, and Debian 12 has only 20.10.
import { chmodSync, existsSync, renameSync, rmSync } from "node:fs";
import { basename, join } from "node:path";
import { unpackFromRelease } from "../../../scripts/setup/debian.mjs";
import { LIBS } from "../../servers/folders";
import { launch, waitUntil } from "../../servers/process";
import { oneAtATime } from "../../servers/start-lock";
import { listContainerIds, locateSocket, locateStorage, PROXY_GROUP, writeSettings } from "../configuration";
import type { EngineKind } from "./engine-kind";

/** The release of Debian that has Docker 28. */
const RELEASE = "forky";
const PACKAGES = ["docker.io", "docker-cli", "containerd"];
const ROOT = join(LIBS, `docker-${RELEASE}`);
const CONTAINERD_SOCKET = "/run/containerd/containerd.sock";

/** The plug-in `opt` would create a folder in the machine's `/opt`. */
const CONTAINERD_SETTINGS = `version = 2
disabled_plugins = ["io.containerd.grpc.v1.cri", "io.containerd.internal.v1.opt"]
`;

const PROXY_SCRIPT = `#!/bin/sh\nexec setpriv --regid=${PROXY_GROUP} --clear-groups docker-proxy "$@"\n`;

/** Cgroups belong to the whole machine, so those of each engine have a parent of their own. */
const nameCgroup = (folder: string): string => `docker-${basename(folder)}`;

export const DOCKER: EngineKind = {
  async prepare() {
    await oneAtATime(join(LIBS, ".claims", basename(ROOT)), async () => {
      if (existsSync(ROOT)) return;
      const draft = `${ROOT}.partial`;
      rmSync(draft, { recursive: true, force: true });
      unpackFromRelease(draft, RELEASE, PACKAGES);
      renameSync(draft, ROOT);
    });
    return ["usr/bin", "usr/sbin"].map((path) => join(ROOT, path));
  },
  configure(folder) {
    writeSettings(folder, "containerd.toml", CONTAINERD_SETTINGS);
    const proxy = writeSettings(folder, "proxy.sh", PROXY_SCRIPT);
    chmodSync(proxy, 0o755);
    const settings = {
      hosts: [`unix://${locateSocket(folder)}`],
      containerd: CONTAINERD_SOCKET,
      "data-root": locateStorage(folder),
      "cgroup-parent": `/${nameCgroup(folder)}`,
      "userland-proxy-path": proxy,
      // There is no systemd to ask in these namespaces.
      "exec-opts": ["native.cgroupdriver=cgroupfs"],
      // The same networks as Podman's.
      bip: "10.88.0.1/16",
      "default-address-pools": [{ base: "10.89.0.0/16", size: 24 }],
    };
    writeSettings(folder, "daemon.json", JSON.stringify(settings));
    return {};
  },
  async launch(folder) {
    const start = (name: string, ...args: readonly string[]) =>
      launch({ name, dir: folder, command: name, args, cwd: folder });
    const containerd = await start("containerd", "--config", "containerd.toml", "--root", join(folder, "containerd"));
    // Docker would wait a second before its next attempt.
    await waitUntil(containerd, async () => existsSync(CONTAINERD_SOCKET));
    return [await start("dockerd", "--config-file", "daemon.json"), containerd];
  },
  listCgroups: (folder) => [
    ...listContainerIds(folder, "containers").map((id) => `${nameCgroup(folder)}/${id}`),
    nameCgroup(folder),
  ],
};

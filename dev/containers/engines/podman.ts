import { readFileSync } from "node:fs";
import { join } from "node:path";
import { requirePrograms } from "../../../scripts/setup/provide.mjs";
import { launch } from "../../servers/process";
import { listContainerIds, locateSocket, locateStorage, writeSettings } from "../configuration";
import type { EngineKind } from "./engine-kind";

const MAX_PROCESSES = 8192;

export const PODMAN: EngineKind = {
  async prepare() {
    requirePrograms(["podman"]);
    return [];
  },
  configure: (folder) => ({
    CONTAINERS_CONF: writeSettings(folder, "containers.conf", formatEngineSettings(folder)),
    CONTAINERS_STORAGE_CONF: writeSettings(folder, "storage.conf", formatStorageSettings(folder)),
    CONTAINERS_REGISTRIES_CONF: writeSettings(folder, "registries.conf", ""),
    // Newer versions of Netavark prefer nftables, which is not among the installed packages.
    NETAVARK_FW: "iptables",
  }),
  async launch(folder) {
    const args = ["system", "service", "--time=0", `unix://${locateSocket(folder)}`];
    return [await launch({ name: "podman", dir: folder, command: "podman", args, cwd: folder })];
  },
  listCgroups: (folder) => listContainerIds(folder, "overlay-containers").map((id) => `libpod_parent/libpod-${id}`),
};

function formatEngineSettings(folder: string): string {
  // Podman's default limits are above those of many machines, where not even root may raise them.
  const files = /^Max open files +\d+ +(\d+)/m.exec(readFileSync("/proc/self/limits", "utf8"))?.[1] ?? "1024";
  // There is no systemd to ask in these namespaces, and crun refuses a mix of both cgroup versions.
  return `[containers]
default_ulimits = ["nofile=${files}:${files}", "nproc=${MAX_PROCESSES}:${MAX_PROCESSES}"]
log_driver = "k8s-file"

[engine]
cgroup_manager = "cgroupfs"
events_logger = "file"
runtime = "runc"

[network]
network_backend = "netavark"
network_config_dir = ${JSON.stringify(join(folder, "networks"))}
`;
}

const formatStorageSettings = (folder: string): string => `[storage]
driver = "overlay"
graphroot = ${JSON.stringify(locateStorage(folder))}
runroot = "/run/containers/storage"
`;

// Keeps all of an engine's state in one folder, apart from any Podman or Docker that the machine's user has.
import { existsSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { LEDGER_VARIABLE } from "../servers/ledger";

/** The range of all the engine's networks. Its default network is the first half, and the others share the second. */
export const CONTAINER_RANGE = "10.88.0.0/15";

/** The address of an interface that leads nowhere. It is reserved for examples. */
export const MACHINE_ADDRESS = "192.0.2.1";

/** The group of Docker's proxy for published ports, by which the firewall tells it from other programs. */
export const PROXY_GROUP = 60_606;

/** Variables that would lead a client to another engine, or that Podman would pass into every container. */
const FOREIGN_VARIABLES = /^(DOCKER_|COMPOSE_|CONTAINER[SD]?_|TESTCONTAINERS_|STORAGE_|(https?|ftp|all|no)_proxy$)/i;

export const locateSocket = (folder: string): string => join(folder, "engine.sock");
export const locateStorage = (folder: string): string => join(folder, "storage");

/** Returns the file's path. */
export function writeSettings(folder: string, name: string, content: string): string {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}

/** @param name The folder of the storage that has a folder for each container. */
export function listContainerIds(folder: string, name: string): string[] {
  const containers = join(locateStorage(folder), name);
  return existsSync(containers) ? readdirSync(containers).filter((id) => /^[0-9a-f]{64}$/.test(id)) : [];
}

/**
 * Returns the environment that both engines and their clients need.
 * @param programs the folders to put on the PATH, of which the last has Compose
 */
export function configureClients(
  folder: string,
  programs: readonly string[],
  base: NodeJS.ProcessEnv,
): NodeJS.ProcessEnv {
  for (const name of ["tmp", "docker"]) mkdirSync(join(folder, name));
  // `docker compose` finds Compose by this setting, and `podman run` fails if DOCKER_CONFIG has no such file.
  writeSettings(folder, "docker/config.json", JSON.stringify({ cliPluginsExtraDirs: programs.slice(-1) }));
  return {
    ...Object.fromEntries(Object.entries(base).filter(([name]) => !FOREIGN_VARIABLES.test(name))),
    PATH: [...programs, base.PATH, "/usr/sbin", "/sbin"].join(delimiter),
    // Some temporary files are named after a PID, and the processes beside two engines have the same PIDs.
    TMPDIR: join(folder, "tmp"),
    // These PIDs would mean other processes to the test runner.
    [LEDGER_VARIABLE]: undefined,
    DOCKER_HOST: `unix://${locateSocket(folder)}`,
    DOCKER_CONFIG: join(folder, "docker"),
  };
}

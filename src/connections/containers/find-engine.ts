// Where the command lines of Docker and Podman would look for their engine. Two file reads replace starting one of them.
import { hash } from "node:crypto";
import { readFile } from "node:fs/promises";
import { homedir, tmpdir } from "node:os";
import { join } from "node:path";
import { isRecord } from "../../core/collections/is-record";
import type { Destination } from "../../core/contract/server";
import { isLoopback, parseHostPort } from "../../systems/kit/fields";
import type { Environment } from "../profile";

export type EngineAddress = Pick<Destination, "host" | "port" | "socket">;

const DEFAULT_TCP_PORT = 2375;

/**
 * Lists the addresses to try, in order. The list is empty if the user's engine is on another machine, whose published
 * ports are not at `localhost`.
 */
export async function listEngineAddresses(env: Environment, platform = process.platform): Promise<EngineAddress[]> {
  const parse = (url: string) => parseEngineUrl(url, env);
  if (env.DOCKER_HOST) return parse(env.DOCKER_HOST);
  const home = (platform === "win32" ? env.USERPROFILE : env.HOME) || homedir();
  const context = await readContextUrl(env.DOCKER_CONFIG || join(home, ".docker"), env.DOCKER_CONTEXT);
  const chosen = context === undefined ? [] : parse(context);
  if (context !== undefined && !chosen.length) return [];
  const { docker, podman } = listUsualSockets(home, env, platform);
  return [
    ...chosen,
    ...docker.map(atSocket),
    ...(env.CONTAINER_HOST ? parse(env.CONTAINER_HOST) : podman.map(atSocket)),
  ];
}

const atSocket = (socket: string): EngineAddress => ({ host: "localhost", port: 0, socket });

function parseEngineUrl(url: string, env: Environment): EngineAddress[] {
  // Docker takes an address without a scheme for TCP.
  const [, scheme = "tcp", rest = ""] = /^(?:(\w+):\/\/)?(.*)$/.exec(url.trim()) ?? [];
  if (scheme === "unix") return [atSocket(rest)];
  if (scheme === "npipe") return /^[/\\]{2}\.[/\\]pipe[/\\]/.test(rest) ? [atSocket(rest.replaceAll("/", "\\"))] : [];
  // No host, and the address of all interfaces, both mean this machine.
  const local = rest
    .replace(/\/$/, "")
    .replace(/^(?:0\.0\.0\.0)?(?=:\d|$)/, "127.0.0.1")
    .replace(/^\[::\]/, "[::1]");
  const address = scheme === "tcp" ? parseHostPort(local, DEFAULT_TCP_PORT) : undefined;
  return address && isLoopback(address.host) && !env.DOCKER_TLS_VERIFY ? [address] : [];
}

/** Returns the engine's URL in the current Docker context, or undefined for the default context. */
async function readContextUrl(folder: string, chosen: string | undefined): Promise<string | undefined> {
  const name = chosen || (await readJson(join(folder, "config.json"))).currentContext;
  if (typeof name !== "string" || !name || name === "default") return undefined;
  const { Endpoints: endpoints } = await readJson(join(folder, "contexts", "meta", hash("sha256", name), "meta.json"));
  const url = isRecord(endpoints) && isRecord(endpoints.docker) ? endpoints.docker.Host : undefined;
  return typeof url === "string" ? url : undefined;
}

async function readJson(file: string): Promise<Readonly<Record<string, unknown>>> {
  try {
    const value: unknown = JSON.parse((await readFile(file, "utf8")).trim());
    return isRecord(value) ? value : {};
  } catch {
    return {};
  }
}

function listUsualSockets(home: string, env: Environment, platform: string): Record<"docker" | "podman", string[]> {
  if (platform === "win32")
    return { docker: ["\\\\.\\pipe\\docker_engine"], podman: ["\\\\.\\pipe\\podman-machine-default"] };
  const ofUser = (path: string) => (env.XDG_RUNTIME_DIR ? [join(env.XDG_RUNTIME_DIR, path)] : []);
  const desktops = [".docker/run", ".docker/desktop", ".colima/default", ".rd", ".orbstack/run"];
  return {
    docker: [
      "/var/run/docker.sock",
      ...ofUser("docker.sock"),
      ...desktops.map((one) => join(home, one, "docker.sock")),
    ],
    podman:
      platform === "darwin"
        ? [
            join(env.TMPDIR || tmpdir(), "podman/podman-machine-default-api.sock"),
            join(home, ".local/share/containers/podman/machine/podman.sock"),
          ]
        : [...ofUser("podman/podman.sock"), "/run/podman/podman.sock"],
  };
}

/**
 * Reads the IDs that the container of this process may have, from the files that an engine mounts into each container.
 * A dev container that has its host's socket would otherwise take the host's published ports for its own.
 */
export async function readOwnContainerIds(): Promise<readonly string[]> {
  return parseOwnContainerIds(await readFile("/proc/self/mountinfo", "utf8").catch(() => ""));
}

export const parseOwnContainerIds = (mounts: string): readonly string[] =>
  [...mounts.matchAll(/\/([\da-f]{64})\/\S* \/etc\/(?:hostname|hosts|resolv\.conf) /g)].map(([, id = ""]) => id);

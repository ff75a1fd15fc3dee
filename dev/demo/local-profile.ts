import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { nested } from "../../src/connections/profile";
import { registryUrl } from "../servers/registry";
import type { Servers } from "../servers/shared";
import { type Settings, writeSettingsFile } from "../workbench/settings";
import { CHECKOUT_PLACES } from "./checkout-workspace";
import { REPLICATED } from "./replicated";

const SETTING = "clusterObserver.profiles";
const NAME = "local";
const MARK_ON_DEBUG = "clusterObserver.changes.markOnDebug";
const FIRST_CHECKPOINT = "clusterObserver.changes.checkpointBeforeFirstRun";
const EXAMPLE_PLACES = CHECKOUT_PLACES.map((place) => `${NAME}/${place}`);
const SEARCH_PLACES = ["kafka/topics/orders", "kafka/topics/payments", "redis/0", "hdfs/data/shop", ...CHECKOUT_PLACES];

/** The places to search on these servers. Those of the example service exist only with all three. */
function listSearchPlaces(systems: readonly string[]): string[] {
  const places = SEARCH_PLACES.filter((place) => systems.some((system) => place.startsWith(`${system}/`)));
  return places.length === SEARCH_PLACES.length ? places : places.filter((place) => !CHECKOUT_PLACES.includes(place));
}

/** Whether a profile's `search` is as it was written for some of the servers. */
const isDefaultSearch = (search: unknown): boolean =>
  Array.isArray(search) &&
  search.length > 0 &&
  isDeepStrictEqual(search, listSearchPlaces(search.map((place) => `${place}`.replace(/\/.*/, ""))));

/** The profile of the local cluster, as written to the settings. */
export function localProfile({ redis, kafka, hdfs, registry, neighbours = [] }: Partial<Servers>) {
  const connect = neighbours.find(({ system }) => system === "connect");
  const spark = neighbours.find(({ system }) => system === "spark");
  const connections = [
    redis && { system: "redis", url: `redis://localhost:${redis.port}` },
    kafka && {
      system: "kafka",
      brokers: kafka.brokers,
      ...(registry ? { registry: { url: registryUrl(registry.port) } } : {}),
      ...(connect ? { connect: { url: connect.url } } : {}),
    },
    hdfs && { system: "hdfs", url: hdfs.url, user: "hadoop", ...(spark && { spark: spark.url }) },
  ].filter((connection) => connection !== undefined);
  return {
    name: NAME,
    access: "observe",
    color: "blue",
    search: listSearchPlaces(connections.map(({ system }) => system)),
    // Before Redis 7.2, the first F5 would otherwise compare only names, and ask.
    marksReadValues: true,
    connections: [...connections, ...neighbours.filter((other) => other !== connect && other !== spark).map(nested)],
  };
}

/**
 * Adds the profiles of the servers to a settings.json. If the user has changed a profile of that name, it
 * stays until the servers' addresses differ from those last written, which the file `memory` records.
 * Returns a line to print if the file could not be changed.
 */
export function writeLocalProfile(settingsFile: string, servers: Partial<Servers>, memory: string): string | undefined {
  const problem = writeProfile(settingsFile, localProfile(servers), memory);
  if (problem || !servers.replicated) return problem;
  const replicated = { name: REPLICATED, access: "observe", color: "purple", connections: servers.replicated };
  return writeProfile(settingsFile, replicated, memory.replace(/(\.json)?$/, `-${REPLICATED}$1`));
}

function writeProfile(
  settingsFile: string,
  profile: { readonly name: string; readonly connections: readonly unknown[] },
  memory: string,
): string | undefined {
  const addresses = `${JSON.stringify(profile.connections)}\n`;
  const settings = readSettings(settingsFile);
  if (!settings) {
    return `The profile “${profile.name}” is not written: ${settingsFile} has comments or is not JSON. Its connections are ${addresses.trim()}`;
  }
  const known = settings[SETTING];
  const profiles: unknown[] = Array.isArray(known) ? known : [];
  const present = profiles.findIndex((entry) => nameOf(entry) === profile.name);
  const same = existsSync(memory) && readFileSync(memory, "utf8") === addresses;
  if (present >= 0 && same) return undefined;
  const kept: { search?: unknown } = present < 0 ? {} : { ...(profiles[present] as object) };
  if ("search" in profile && isDefaultSearch(kept.search)) kept.search = profile.search;
  const renewed = { ...profile, ...kept, ...(!same && { connections: profile.connections }) };
  const all = present < 0 ? [...profiles, renewed] : profiles.with(present, renewed);
  writeSettingsFile(settingsFile, { ...settings, [SETTING]: all });
  write(memory, addresses);
  return undefined;
}

/** Makes F5 save a checkpoint and show the changes of the example service, in its workspace only. */
export function writeExamplePlaces(workspaceFile: string): void {
  const settings = readSettings(workspaceFile);
  if (settings && !(MARK_ON_DEBUG in settings))
    writeSettingsFile(workspaceFile, { ...settings, [MARK_ON_DEBUG]: EXAMPLE_PLACES, [FIRST_CHECKPOINT]: true });
}

/** Version 0.3.0 wrote the example's places to the user's settings, where they applied to every folder. */
export function removeExamplePlaces(userFile: string): void {
  const { [MARK_ON_DEBUG]: places, ...rest } = readSettings(userFile) ?? {};
  if (isDeepStrictEqual(places, EXAMPLE_PLACES)) writeSettingsFile(userFile, rest);
}

/** Undefined if the file has comments or is not JSON. */
function readSettings(file: string): Settings | undefined {
  try {
    return existsSync(file) ? (JSON.parse(readFileSync(file, "utf8")) as Settings) : {};
  } catch {
    return undefined;
  }
}

function nameOf(entry: unknown): unknown {
  return typeof entry === "object" && entry !== null && "name" in entry ? entry.name : undefined;
}

function write(file: string, content: string): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, content);
}

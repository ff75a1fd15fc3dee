import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { countedJava } from "./java";
import { fetchLibrary, QUICK_JVM } from "./maven";
import { assertOwnPort } from "./ports";
import { isListening, launch, running, stop, waitUntil } from "./process";
import type { RegistryPlace } from "./shared";

/** Apicurio's, which speaks Confluent's protocol. */
const VERSION = "2.3.1.Final";
const LIBRARY = {
  name: `apicurio-registry-${VERSION}`,
  artifacts: [`io.apicurio:apicurio-registry-app:${VERSION}`],
  archive: { type: "tar.gz", classifier: "all" },
  bare: true,
} as const;
const NAME = "registry";

export interface RegistryStart extends RegistryPlace {
  /** folder for jars, kept between runs: `.local/lib` */
  readonly libs: string;
  readonly log?: (line: string) => void;
}

export interface RegistryServer {
  /** for a profile's `registry.url` and for clients */
  readonly url: string;
  readonly dir: string;
}

export const registryUrl = (port: number): string => `http://localhost:${port}/apis/ccompat/v6`;

/** Starts a schema registry on localhost, or finds the one that runs in `dir` already. */
export async function startRegistry({ libs, dir, port, log }: RegistryStart): Promise<RegistryServer> {
  const folder = resolve(dir);
  if (!existsSync(join(libs, LIBRARY.name))) log?.("Fetching the schema registry from Maven Central (100 MB)");
  const jars = await fetchLibrary(resolve(libs), LIBRARY);
  const server = { url: registryUrl(port), dir: folder };
  const found = running(NAME, folder);
  if (!found && (await isListening(port)))
    throw new Error(`Port ${port} is in use: the schema registry cannot start there.`);
  const args = [
    "-Xmx256m",
    ...QUICK_JVM,
    "-Dquarkus.http.host=localhost",
    `-Dquarkus.http.port=${port}`,
    "-jar",
    join(jars, `apicurio-registry-app-${VERSION}-runner.jar`),
  ];
  const env = { ...process.env, REGISTRY_DATASOURCE_URL: `jdbc:h2:file:${join(folder, "schemas")}` };
  const daemon = found ?? (await launch({ name: NAME, dir: folder, command: countedJava(), args, env, cwd: folder }));
  await waitUntil(daemon, async () => (await fetch(`${server.url}/subjects`)).ok);
  await assertOwnPort("the schema registry", port, [daemon]);
  return server;
}

/** Ends the registry that runs in `dir`; its schemas stay. */
export async function stopRegistry(dir: string): Promise<void> {
  const daemon = running(NAME, resolve(dir));
  if (daemon) await stop(daemon);
}

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { findNssWrapper } from "../../../scripts/programs.mjs";

/** Names of 127.0.0.1 that only the far side of a route resolves. */
export const FAR_HOSTS = [
  "db",
  "redis",
  "kafka",
  "registry",
  "hdfs",
  "memcached",
  "zookeeper",
  "mongodb",
  "cassandra",
  "rabbitmq",
].map((name) => `${name}.corp.test`);

/** The environment for a server that resolves these names to 127.0.0.1, through nss_wrapper. */
export function hostsEnvironment(dir: string, server: string, hosts: readonly string[]): NodeJS.ProcessEnv {
  const file = join(dir, `${server}.hosts`);
  writeFileSync(file, ["localhost", ...hosts].map((host) => `127.0.0.1 ${host}\n`).join(""));
  return { ...process.env, LD_PRELOAD: findNssWrapper(), NSS_WRAPPER_HOSTS: file };
}

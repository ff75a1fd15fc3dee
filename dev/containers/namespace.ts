// Tells a process whether it runs beside an engine of this project.
import { readlinkSync } from "node:fs";
import type { EngineName } from "./engines/engines";

/** The environment variable with the ID of the engine's network namespace. */
export const ENGINE_VARIABLE = "CLUSTER_OBSERVER_ENGINE";
/** The environment variable with the engine's name. */
export const ENGINE_NAME_VARIABLE = "CLUSTER_OBSERVER_ENGINE_NAME";

export const getEngineName = (): EngineName => (process.env[ENGINE_NAME_VARIABLE] === "podman" ? "podman" : "docker");

export const readNetworkNamespace = (): string => readlinkSync("/proc/self/ns/net");

export function isBesideEngine(): boolean {
  const namespace = process.env[ENGINE_VARIABLE];
  return namespace !== undefined && namespace === readNetworkNamespace();
}

/** Keeps commands for the engine and for the firewall away from the machine's own. */
export function assertBesideEngine(): void {
  if (isBesideEngine()) return;
  throw new Error(
    'This needs the tests\' container engine: declare "@needs engine", or use `npm run servers -- engine`.',
  );
}

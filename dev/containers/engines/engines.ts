import { DOCKER } from "./docker";
import type { EngineKind } from "./engine-kind";
import { PODMAN } from "./podman";

/** Each name is also that of the engine's command line. */
export const ENGINE_NAMES = ["docker", "podman"] as const;
export type EngineName = (typeof ENGINE_NAMES)[number];

export const ENGINES: Readonly<Record<EngineName, EngineKind>> = { docker: DOCKER, podman: PODMAN };

export const isEngineName = (word: string | undefined): word is EngineName =>
  ENGINE_NAMES.some((name) => name === word);

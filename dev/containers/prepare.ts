import { join } from "node:path";
import { requirePrograms } from "../../scripts/setup/provide.mjs";
import { fetchFromConda } from "../servers/conda";
import { LIBS } from "../servers/folders";
import { python } from "../servers/python";
import { findEngineObstacle } from "./availability";
import { buildImage } from "./build-image";
import { ENGINES, type EngineName } from "./engines/engines";
import { type EngineNeed, getSupplies } from "./needs";

const COMPOSE = { name: "docker-compose", version: "5.5" };

/** Installs, downloads and builds what is missing. Returns the folders with the engine's programs and `docker-compose`. */
export async function prepareEngine(engine: EngineName, needs: readonly EngineNeed[]): Promise<readonly string[]> {
  const obstacle = findEngineObstacle();
  if (obstacle) throw new Error(obstacle);
  const supplies = ["engine" as const, ...needs].map(getSupplies);
  requirePrograms(supplies.flatMap(({ programs }) => programs));
  const programs = await ENGINES[engine].prepare();
  const compose = await fetchFromConda(LIBS, COMPOSE);
  for (const image of new Set(supplies.flatMap(({ images }) => images))) await buildImage(image);
  for (const { packages } of supplies) if (packages) await python(packages);
  return [...programs, join(compose, "bin")];
}

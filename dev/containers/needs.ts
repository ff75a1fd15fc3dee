// What a command beside the engine can ask for. All is fetched beforehand, since nothing can be downloaded there.
import { JVM } from "../../scripts/programs.mjs";
import type { PythonPackages } from "../servers/python";
import type { ImageName } from "./images";
import { TESTCONTAINERS } from "./testcontainers";

interface Supplies {
  /** IDs from scripts/programs.mjs. */
  readonly programs: readonly string[];
  readonly images: readonly ImageName[];
  readonly packages?: PythonPackages;
}

const PROGRAMS = ["runc", "busybox", "redis"];

/** The words of an `@needs` line that ask for an engine. Each includes `engine`. */
export const ENGINE_NEEDS = {
  engine: { programs: PROGRAMS, images: ["redis:7", "redis:7-alpine", "redis:7-distroless", "idle:latest"] },
  "engine:kafka": { programs: [...PROGRAMS, ...JVM], images: ["apache/kafka:4.3.1"] },
  "engine:hdfs": { programs: [...PROGRAMS, ...JVM], images: ["apache/hadoop:3"] },
  "engine:workers": { programs: [...PROGRAMS, "python"], images: ["python:3", "node:20"] },
  "engine:testcontainers": {
    programs: [...PROGRAMS, ...JVM, "python"],
    images: ["confluentinc/cp-kafka:7.6.0"],
    packages: TESTCONTAINERS,
  },
} satisfies Record<string, Supplies>;

export type EngineNeed = keyof typeof ENGINE_NEEDS;

export const isEngineNeed = (word: string): word is EngineNeed => Object.hasOwn(ENGINE_NEEDS, word);

export const getSupplies = (need: EngineNeed): Supplies => ENGINE_NEEDS[need];

/** The first need that provides an image. */
export const findNeed = (image: ImageName): EngineNeed =>
  Object.keys(ENGINE_NEEDS)
    .filter(isEngineNeed)
    .find((need) => getSupplies(need).images.includes(image)) ?? "engine";

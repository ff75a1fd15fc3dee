// The command lines that advice names. They are those of the engine that runs.
import type { EngineMaker } from "./engine-client";

const PROGRAMS: Readonly<Record<EngineMaker, string>> = { Docker: "docker", Podman: "podman" };

export const formatLogCommand = (maker: EngineMaker, id: string): string =>
  `${PROGRAMS[maker]} logs --tail 50 ${id.slice(0, 12)}`;

// The command lines that advice names. They are those of the engine that runs.
import { shown } from "../../core/bytes";
import type { EngineMaker } from "./engine-client";
import { isFoundByCompose, type StackName } from "./own-stack";

const PROGRAMS: Readonly<Record<EngineMaker, string>> = { Docker: "docker", Podman: "podman" };

export const formatLogCommand = (maker: EngineMaker, id: string): string =>
  `${PROGRAMS[maker]} logs --tail 50 ${id.slice(0, 12)}`;

export const formatUnpauseCommand = (maker: EngineMaker, names: readonly string[]): string =>
  shown([PROGRAMS[maker], "unpause", ...names].join(" "));

/** The command is for the file's folder, unless it needs `-f`, whose full path works anywhere. */
export function formatUpCommand(maker: EngineMaker, { file, project }: StackName): string {
  const path = /[\s'&;()]/.test(file) ? `"${file}"` : file;
  const options = [...(isFoundByCompose(file) ? [] : ["-f", path]), ...(project ? ["-p", project] : [])];
  return shown([PROGRAMS[maker], "compose", ...options, "up"].join(" "));
}

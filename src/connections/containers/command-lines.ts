// The command lines that advice names. They are those of the engine that runs.
import { shown } from "../../core/bytes";
import { ENGINE_FACTS, type EngineMaker } from "./engine-facts";
import { isFoundByCompose, type StackName } from "./own-stack";

export const formatLogCommand = (maker: EngineMaker, id: string): string =>
  `${ENGINE_FACTS[maker].program} logs --tail 50 ${id.slice(0, 12)}`;

export const formatUnpauseCommand = (maker: EngineMaker, names: readonly string[]): string =>
  shown([ENGINE_FACTS[maker].program, "unpause", ...names].join(" "));

/** The command is for the file's folder, unless it needs `-f`, whose full path works anywhere. */
export function formatUpCommand(maker: EngineMaker, { file, project }: StackName, ...flags: readonly string[]): string {
  const path = /[\s'&;()]/.test(file) ? `"${file}"` : file;
  const options = [...(isFoundByCompose(file) ? [] : ["-f", path]), ...(project ? ["-p", project] : [])];
  return shown([ENGINE_FACTS[maker].program, "compose", ...options, "up", ...flags].join(" "));
}

// What the engine's labels leave out about a Compose project: its usual name, its included files and its services.
import { join } from "node:path";
import type { Properties } from "../context";
import { parseVariables } from "../env-variables";
import { createExpander, shellVariables } from "../placeholders";
import { readConfigFile } from "../read-file";
import { parseYaml } from "../yaml-documents";
import { asList, asRecord, parseIncludes, parseServices } from "./definitions";

/** Resolves with undefined if the file is missing, or cannot be read or parsed. */
async function tryParsing<T>(file: string, parse: (content: string) => T): Promise<T | undefined> {
  try {
    const content = await readConfigFile(file);
    return content === undefined ? undefined : parse(content);
  } catch {
    return undefined;
  }
}

/** Reads the paths in a Compose file's `include`, as they are written. A file that cannot be read has none. */
export async function readIncludedPaths(file: string): Promise<readonly string[]> {
  const entries = (await tryParsing(file, parseIncludes)) ?? [];
  return entries.flatMap(({ path }) => asList(path)).filter((path) => typeof path === "string");
}

/** Reads the names of a file's services, and those that it gives their containers. Undefined if it cannot be read. */
export const readServiceNames = (file: string): Promise<readonly string[] | undefined> =>
  tryParsing(file, (content) =>
    Object.entries(parseServices(content))
      .flatMap(([name, service]) => [name, asRecord(service).container_name])
      .filter((name) => typeof name === "string"),
  );

export const readDotenv = async (folder: string): Promise<Properties> =>
  (await tryParsing(join(folder, ".env"), (content) => parseVariables(content, {}))) ?? new Map();

/** Reads the name that `.env` or else the last of some merged files gives their project. */
export async function readProjectName(files: readonly string[], dotenv: Properties): Promise<string | undefined> {
  const expand = createExpander(
    shellVariables((name) => dotenv.get(name), {}),
    true,
  );
  const parseName = (content: string) => {
    const name = /\bname["']? *:/.test(content) && asRecord(parseYaml(content)[0]).name;
    return typeof name === "string" ? expand(name) : undefined;
  };
  const names = await Promise.all(files.map((file) => tryParsing(file, parseName)));
  // A variable of the shell is unknown here, and Compose takes the folder's name without it.
  return dotenv.get("COMPOSE_PROJECT_NAME") || names.findLast((name) => name && !name.includes("${"));
}

// Which files `docker compose` merges if it is started without `-f`.
import { basename, dirname, join, resolve } from "node:path";
import type { ImportContext, Properties, Source } from "../context";
import { loadVariables } from "../env-variables";
import { isInside } from "../read-file";

/** Compose takes the first file of each list that exists, so the two names need not match. */
const BASES = ["compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"];
const OVERRIDES = [
  "compose.override.yml",
  "compose.override.yaml",
  "docker-compose.override.yml",
  "docker-compose.override.yaml",
];

export interface FileChoice extends Pick<Source, "use"> {
  /** The files that Compose merges, in order. Absent if the given file is not one of them. */
  readonly files?: readonly string[];
  /** The variables of the `.env` that has chosen them, which may be in a folder above. */
  readonly dotenv?: Properties;
}

export async function findFileChoice(file: string, context: ImportContext): Promise<FileChoice> {
  const own = dirname(file);
  let isLeftOut = false;
  for (const folder of listFoldersUpTo(context.root ?? own, own)) {
    const dotenv = await loadVariables(join(folder, ".env"), context);
    const files = await keepExisting(folder, splitComposeFile(dotenv), context);
    if (files.includes(file)) return { files, dotenv, use: "active" };
    isLeftOut ||= folder === own && files.length > 0;
  }
  if (isLeftOut) return { use: "inactive" };
  if (![...BASES, ...OVERRIDES].includes(basename(file))) return {};
  const [base] = await keepExisting(own, BASES, context);
  if (!base) return {};
  const files = [base, ...(await keepExisting(own, OVERRIDES, context)).slice(0, 1)];
  return files.includes(file) ? { files } : { use: "inactive" };
}

function listFoldersUpTo(root: string, folder: string): string[] {
  const parent = dirname(folder);
  return parent !== folder && isInside(root, parent) ? [folder, ...listFoldersUpTo(root, parent)] : [folder];
}

/** The separator is a semicolon on Windows, and a colon elsewhere. A project may be opened on either. */
function splitComposeFile(dotenv: Properties): readonly string[] {
  const separator = dotenv.get("COMPOSE_PATH_SEPARATOR") || /;|(?<!(?:^|;)[a-z]):/i;
  return (dotenv.get("COMPOSE_FILE") ?? "").split(separator).filter(Boolean);
}

async function keepExisting(folder: string, names: readonly string[], context: ImportContext): Promise<string[]> {
  const files: string[] = [];
  for (const file of names.map((name) => resolve(folder, name)))
    if (await context.peek(file, () => true)) files.push(file);
  return files;
}

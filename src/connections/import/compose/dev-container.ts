import { basename, dirname, resolve } from "node:path";
import type { ImportContext } from "../context";
import { parseJson } from "../json-document";
import { findScope } from "../origin";
import { asList, asRecord, loadMerged } from "./definitions";
import { importStack } from "./project";

export const isDevContainerFile = (file: string): boolean => /^\.?devcontainer\.json$/i.test(basename(file));

/** Imports the stack that the editor runs in, and returns its Compose files. */
export async function importDevContainer(file: string, context: ImportContext): Promise<readonly string[]> {
  // That of a subfolder is not the container of this window.
  if (findScope(dirname(file), context.root) !== context.root) return [];
  const { dockerComposeFile, service } = asRecord(await context.load(file, parseJson));
  const files = asList(dockerComposeFile).map((path) => resolve(dirname(file), String(path)));
  const [first] = files;
  if (!first || typeof service !== "string") return [];
  const definitions = await loadMerged(files, context);
  const editor = { name: service, definition: asRecord(definitions[service]) };
  if (editor.definition.network_mode === "host") return [];
  await importStack({ file: first, files, definitions }, { file, editor, seen: new Set(files) }, context);
  return files;
}

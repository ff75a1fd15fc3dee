import { basename, dirname, join } from "node:path";
import type { ImportContext, Properties } from "../context";
import { loadVariables } from "../env-variables";
import { findScope, identifyRealFile, isTemplate } from "../origin";
import { createExpander, shellVariables } from "../placeholders";
import { isInside } from "../read-file";

/** The values for the placeholders of a Compose file. */
export interface StackVariables {
  readonly dotenv: Properties;
  /** for placeholders that would otherwise have no value */
  readonly assumed: Properties;
}

/** @param variant of the Compose file's name, which may have a template of its own */
export async function loadStackVariables(
  folder: string,
  variant: string,
  context: ImportContext,
): Promise<StackVariables> {
  const real = join(folder, ".env");
  const template = await findTemplate(real, context, variant);
  const outer = join(findScope(folder, context.root), ".env");
  // A stack in `docker/` is often started with the project's file. Its passwords may be those of other servers.
  const ports = [...(await loadEnvFile(outer, context))].filter(([name]) => /(^|_)PORT(_|$)/.test(name));
  return {
    dotenv: await loadVariables(real, context),
    assumed: new Map([...ports, ...(template ? await loadVariables(template, context) : [])]),
  };
}

/** The variables of a file or, in a fresh clone, of its template. */
export const loadEnvFile = async (file: string, context: ImportContext): Promise<Properties> =>
  loadVariables((await findTemplate(file, context)) ?? file, context);

/** Undefined if the real file exists. */
async function findTemplate(
  file: string,
  { root, listFolder }: ImportContext,
  variant = "",
): Promise<string | undefined> {
  if (root && !isInside(root, file)) return undefined;
  const entries = await listFolder(dirname(file));
  const names = entries.flatMap((entry) => (entry.isDirectory() ? [] : entry.name)).sort();
  if (names.includes(basename(file))) return undefined;
  const templates = names.filter(isTemplate).map((name) => join(dirname(file), name));
  return [variant, "", "local", "dev", "development", "docker"]
    .map((suffix) => templates.find((template) => identifyRealFile(template) === identifyRealFile(`${file}.${suffix}`)))
    .find(Boolean);
}

/** Returns a function that fills in the placeholders of a value. Anything but a string gives an empty one. */
export function createInterpolator({ dotenv, assumed }: StackVariables, { env }: ImportContext) {
  const resolve = shellVariables(
    (name) => dotenv.get(name),
    env,
    (name) => assumed.get(name),
  );
  const expand = createExpander(resolve, true);
  return (value: unknown): string => (typeof value === "string" ? expand(value) : "");
}

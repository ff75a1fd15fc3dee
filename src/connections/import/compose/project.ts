import { dirname, join } from "node:path";
import type { ImportContext } from "../context";
import { loadVariables } from "../env-variables";
import { asRecord, type Definition, loadDefinitions, merge, withExtends } from "./definitions";
import { SERVERS } from "./servers";
import { loadService, type Service } from "./service";

/** Imports the services of a Compose file that are reachable from the host. */
export async function importCompose(file: string, context: ImportContext): Promise<void> {
  const folder = dirname(file);
  const dotenv = await loadVariables(join(folder, ".env"), context);
  const services: Service[] = [];
  const definitions = await mergedDefinitions(file, context);
  for (const name of Object.keys(definitions)) {
    if (name.startsWith("x-")) continue;
    await context.section({ file, section: name }, async () => {
      const definition = await withExtends(name, { file, definitions }, context);
      const service = await loadService(name, definition, { folder, dotenv }, context);
      if (service) services.push(service);
      return [];
    });
  }
  for (const service of services)
    await context.section({ file, section: service.name }, () => SERVERS[service.kind](service, services));
}

/** compose.yml gets its override. compose.dev.yml is merged into compose.yml, unless it is complete by itself. */
async function mergedDefinitions(file: string, context: ImportContext): Promise<Definition> {
  const own = await loadDefinitions(file, context);
  const [, stem, variant] = /^(.*compose)([.-][^/\\]+)?\.ya?ml$/.exec(file) ?? [];
  if (!stem) return own;
  const sibling = async (name: string) => ({
    ...(await loadDefinitions(`${name}.yml`, context)),
    ...(await loadDefinitions(`${name}.yaml`, context)),
  });
  if (!variant) return merge(own, await sibling(`${stem}.override`));
  const isComplete = Object.values(own)
    .map(asRecord)
    .every((service) => service.image || service.build || service.extends);
  return isComplete && variant !== ".override" ? own : merge(await sibling(stem), own);
}

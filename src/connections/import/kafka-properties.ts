import { parseLines } from "dot-properties";
import type { FoundConnection } from "../../core/contract/found-connection";
import { text } from "../../core/text";
import { withMaskedReferences } from "../../systems/kit/connection-string/masked-references";
import { type ImportContext, type Parsers, type Properties, skipped } from "./context";
import { isReference } from "./references";

export const BOOTSTRAP = "bootstrap.servers";

export const parseProperties = (content: string): Properties =>
  new Map(
    parseLines(content).flatMap((line) => (Array.isArray(line) ? [[line[0] ?? "", line[1] ?? ""] as const] : [])),
  );

/** Imports one client for each prefix of `bootstrap.servers`, such as the clusters of MirrorMaker. */
export async function importKafkaProperties(file: string, context: ImportContext): Promise<void> {
  const properties = [...((await context.load(file, parseProperties)) ?? [])];
  for (const [key, servers] of properties) {
    if (!`.${key}`.endsWith(`.${BOOTSTRAP}`) || !servers.trim()) continue;
    const prefix = key.slice(0, -BOOTSTRAP.length);
    const own = properties.flatMap(([name, value]) =>
      name.startsWith(prefix) ? [[name.slice(prefix.length), value] as const] : [],
    );
    await context.section({ file, section: prefix.slice(0, -1) }, () => [kafkaConnection(context, new Map(own))]);
  }
}

export function kafkaConnection(parsers: Parsers, properties: Properties): FoundConnection {
  // A secret that was wrapped onto its own line looks like a name, and would be listed as an ignored option.
  const options = [...properties].filter(([name, value]) => /^[a-z][\w-]*\./.test(name) || /^[^=]/.test(value));
  const found = withMaskedReferences((mask) =>
    parsers.fromClientProperties(Object.fromEntries(options.map(([name, value]) => [name, mask(value)]))),
  );
  if (!found) throw skipped(text("The {0} address is invalid or has an unresolved placeholder.", "kafka"));
  // A variable that holds a whole address already has its scheme and port.
  const brokers = properties.get(BOOTSTRAP)?.trim() ?? "";
  const registry = properties.get("schema.registry.url")?.trim() ?? "";
  const values = {
    ...found.values,
    ...(isReference(brokers) ? { brokers: [brokers] } : {}),
    ...(isReference(registry) ? { "registry.url": registry } : {}),
  };
  return { ...found, values };
}

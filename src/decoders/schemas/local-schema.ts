import { posix } from "node:path";
import type { LocalSchema } from "../../core/contract/schemas";
import { Failure } from "../../core/failure";
import { type Text, text } from "../../core/text";
import { DecodeError } from "../budget";
import { type SchemaFiles, SchemaLoader } from "./schema-file";
import { outlineSchema, type SchemaOutline } from "./schema-outline";
import { MAX_IMPORTS } from "./workspace-index";

/**
 * Reads a schema with the tree of its imports, as a registry needs it. Decoding uses a flat list instead. Rejects with
 * a `Failure` that names the file at fault.
 * @param content The text of the file itself, which may be unsaved.
 */
export const readLocalSchema = (
  path: string,
  content: string,
  files: SchemaFiles,
  signal: AbortSignal,
): Promise<LocalSchema> => new ImportReader(files, signal).read(path, content, []);

/** The imports that registries have built in. A copy in the workspace must not become a subject. */
const BUILT_IN = /^(google\/(protobuf|type)\/|confluent\/(meta\.proto$|type\/)|https?:\/\/json-schema\.org\/)/;

class ImportReader {
  private readonly known = new Map<string, LocalSchema>();
  private readonly loader: SchemaLoader;

  constructor(
    private readonly files: SchemaFiles,
    private readonly signal: AbortSignal,
  ) {
    this.loader = new SchemaLoader(files);
  }

  /** @param importers The files that have led here, the outermost first. */
  async read(path: string, content: string, importers: readonly string[]): Promise<LocalSchema> {
    const known = this.known.get(path);
    if (known) return known;
    const chain = [...importers, path];
    if (importers.includes(path))
      throw unusableFile(path, text("A registry cannot store files that import each other: {0}", chain.join(" → ")));
    if (this.known.size + importers.length > MAX_IMPORTS)
      throw unusableFile(path, text("{0} imports more than {1} files.", importers[0] ?? path, MAX_IMPORTS));
    const { needs, ...outline } = requireOutline(path, content, importers.length > 0);
    const imports = new Map<string, LocalSchema | undefined>();
    for (const name of needs.filter((one) => !BUILT_IN.test(one))) {
      const found = await this.find(outline.type, path, name);
      if (found === path && outline.type === "JSON") continue;
      const source = found && (await this.files.read(found, this.signal));
      const imported = found && source !== undefined ? await this.read(found, source, chain) : undefined;
      if (imported?.type !== "AVRO") imports.set(name, imported);
      // An Avro file may define several of the types. A second reference to it would define them twice.
      else if (![...imports.values()].includes(imported)) imports.set(imported.name ?? name, imported);
    }
    const schema = { ...outline, path, imports };
    this.known.set(path, schema);
    return schema;
  }

  /** The path at which an import is expected. A URL is never fetched: it stands for the neighbor with that `$id`. */
  private async find(type: LocalSchema["type"], from: string, name: string): Promise<string | undefined> {
    const { loader, files, signal } = this;
    if (type === "PROTOBUF") return loader.locateImport(from, name, signal);
    if (type === "AVRO") return (await loader.index(signal)).findAvroType(name, from);
    if (!URL.canParse(name)) return posix.join(posix.dirname(from), name);
    const neighbor = posix.join(posix.dirname(from), posix.basename(name));
    const [, id] = /"\$id"\s*:\s*"([^"#]*)/.exec((await files.read(neighbor, signal)) ?? "") ?? [];
    return id === name ? neighbor : undefined;
  }
}

function requireOutline(path: string, content: string, isImported: boolean): SchemaOutline {
  try {
    return outlineSchema(path, content, isImported);
  } catch (error) {
    throw error instanceof DecodeError ? unusableFile(path, error.why) : error;
  }
}

const unusableFile = (path: string, why: Text): Failure =>
  new Failure({ code: "invalid", what: text("{0} cannot be used as a schema.", path), why });

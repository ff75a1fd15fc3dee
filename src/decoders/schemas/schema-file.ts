import { BoundedMap } from "../../core/collections/bounded-map";
import type { RegisteredSchema } from "../../core/contract/decoding";
import { text } from "../../core/text";
import { DecodeError } from "../budget";
import { avroNames } from "./avro-names";
import { parseProto } from "./proto-text";
import { parseSchemaJson } from "./schema-json";
import { detectSchemaType, fileSchema, MAX_IMPORTS, type SchemaSources, WorkspaceIndex } from "./workspace-index";

/** The schema files of the workspace. Paths are relative to its folders, as rules write them. */
export interface SchemaFiles {
  /**
   * Reads the current content of a file; undefined if it does not exist. It is called for each value, so cache the
   * result until the file changes.
   */
  read(path: string, signal: AbortSignal): Promise<string | undefined>;
  /** All .avsc and .proto files. Returns the same object until one of them changes. */
  all?(signal: AbortSignal): Promise<SchemaSources>;
}

const NO_SOURCES: SchemaSources = new Map();
const MAX_CACHED_FILES = 1_000;

/** Loads schema files with their imports, and parses a file again only after it has changed. */
export class SchemaLoader {
  private readonly schemas = new BoundedMap<string, RegisteredSchema>(MAX_CACHED_FILES);
  private readonly imports = new BoundedMap<string, { readonly source: string; readonly names: readonly string[] }>(
    MAX_CACHED_FILES,
  );

  constructor(private readonly files: SchemaFiles | undefined) {}

  async index(signal: AbortSignal): Promise<WorkspaceIndex> {
    return WorkspaceIndex.of((await this.files?.all?.(signal)) ?? NO_SOURCES, signal);
  }

  /** Loads a schema with its imports. Rejects with a `DecodeError` if the file is missing or is not a schema. */
  async load(path: string, signal: AbortSignal): Promise<RegisteredSchema> {
    const source = await this.files?.read(path, signal);
    if (source === undefined) throw new DecodeError(text("{0} was not found in this workspace.", path));
    const names = this.findImports(path, source);
    const imports = names.length ? await this.resolve(path, names, signal) : NO_SOURCES;
    const known = this.schemas.get(path);
    if (known?.text === source && hasImports(known, imports)) return known;
    const schema = fileSchema(path, source, imports);
    this.schemas.set(path, schema);
    return schema;
  }

  /** The paths that a .proto file imports, or the types that an .avsc file expects from other files. */
  private findImports(path: string, source: string): readonly string[] {
    const known = this.imports.get(path);
    if (known?.source === source) return known.names;
    const names = IMPORTS[detectSchemaType(path)](source);
    this.imports.set(path, { source, names });
    return names;
  }

  /**
   * Reads the imports of a file. Missing ones are left out: build tools supply many, and most of those only define
   * options.
   */
  private async resolve(path: string, names: readonly string[], signal: AbortSignal): Promise<SchemaSources> {
    if (detectSchemaType(path) === "AVRO") return (await this.index(signal)).withAvroTypes(names, path);
    const found = new Map<string, string>();
    const wanted = new Set(names);
    for (const name of wanted) {
      if (wanted.size > MAX_IMPORTS) throw new DecodeError(text("{0} imports more than {1} files.", path, MAX_IMPORTS));
      const file = BUILT_IN.test(name) ? undefined : await this.locateImport(path, name, signal);
      const source = file && (await this.files?.read(file, signal));
      if (source === undefined) continue;
      found.set(name, source);
      for (const other of this.findImports(name, source)) wanted.add(other);
    }
    return found;
  }

  /**
   * Finds the file of an import. An import path begins at the file's folder, at one above it, or at the root of another
   * module.
   */
  async locateImport(from: string, name: string, signal: AbortSignal): Promise<string | undefined> {
    const folders = from.split("/");
    while (folders.pop() !== undefined) {
      const path = [...folders, name].join("/");
      if ((await this.files?.read(path, signal)) !== undefined) return path;
    }
    return (await this.index(signal)).file(name, from);
  }
}

/** Common imports that proto-known.ts has in full, so that they need no search. */
const BUILT_IN = /^google\/protobuf\/(any|duration|empty|field_mask|struct|timestamp|wrappers)\.proto$/;

const IMPORTS: Readonly<Record<RegisteredSchema["type"], (source: string) => readonly string[]>> = {
  PROTOBUF: (source) => parseProto(source).imports,
  AVRO: (source) => avroNames(parseSchemaJson(source)).external,
  JSON: () => [],
};

function hasImports({ references }: RegisteredSchema, imports: SchemaSources): boolean {
  for (const [name, source] of imports) if (references.get(name)?.text !== source) return false;
  return references.size === imports.size;
}

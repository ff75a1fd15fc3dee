// Writes the type of the values that were read.
import { type Address, shownPath } from "../../../core/address";
import type { Shape } from "../summary";
import { type Dialect, toJsonSchema } from "./json-schema";
import type { TypeLanguage } from "./languages";

interface Writer extends Pick<Dialect, "lacksUnions"> {
  readonly options: Readonly<Record<string, string | boolean>>;
  /** Makes one text of quicktype's files. */
  join?(files: ReadonlyMap<string, string>): string;
}

const WRITERS: Readonly<Record<Exclude<TypeLanguage, "json-schema">, Writer>> = {
  typescript: { options: { "just-types": true } },
  // Without its converters, a class could not tell which member it has renamed.
  python: { options: {} },
  go: { options: { "just-types-and-package": true }, lacksUnions: true },
  java: { options: {}, lacksUnions: true, join: joinClasses },
};

/** The last name of a place, without the extension of a data file. */
export const nameType = ({ path }: Pick<Address, "path">): string =>
  shownPath(path.filter(Boolean).slice(-1)).replace(/\.(parquet|orc|avro|[ct]sv|(nd)?jsonl?)(\.\w+)?$/i, "");

export async function writeType(shape: Shape, language: TypeLanguage, name: string): Promise<string> {
  if (language === "json-schema") {
    const schema = { $schema: "https://json-schema.org/draft/2020-12/schema", title: name, ...toJsonSchema(shape) };
    return `${JSON.stringify(schema, undefined, 2)}\n`;
  }
  const { options, lacksUnions, join = (files) => [...files.values()].join("\n") } = WRITERS[language];
  // A tombstone has no value that a program would parse.
  const schema = toJsonSchema({ ...shape, types: { ...shape.types, null: 0 } }, { isClosed: true, lacksUnions });
  // Otherwise, TypeScript would have no name for a value of several types.
  const rendererOptions = {
    ...options,
    ...(language === "typescript" && { "explicit-unions": Array.isArray(schema.type) }),
  };
  const { InputData, JSONSchemaInput, quicktypeMultiFile } = await import("quicktype-core");
  const input = new JSONSchemaInput(undefined);
  // quicktype reads a name as a URI.
  await input.addSource({ name: name.replace(/[^\p{L}\d]+/gu, " ").trim() || "Value", schema: JSON.stringify(schema) });
  const inputData = new InputData();
  inputData.addInput(input);
  const files = await quicktypeMultiFile({ inputData, lang: language, rendererOptions });
  return `${join(new Map([...files].map(([file, { lines }]) => [file, lines.join("\n")]))).trim()}\n`;
}

/** Java allows one public class in a file, and imports only at its top. The classes need only Jackson's annotations. */
function joinClasses(files: ReadonlyMap<string, string>): string {
  const classes = [...files].filter(([file]) => file !== "Converter.java").map(([, code]) => code);
  // A number or a list has no class of its own.
  if (!classes.length) return [...files.values()].join("\n");
  const imports = new Set(classes.flatMap((code) => code.match(/^import .*$/gm) ?? []));
  const bodies = classes.map((code) =>
    code
      .replace(/^(?:import |package |\/\/).*$/gm, "")
      .replace(/^public class /m, "@JsonIgnoreProperties(ignoreUnknown = true)\nclass ")
      .trim(),
  );
  return [[...imports].toSorted().join("\n"), ...bodies].join("\n\n");
}

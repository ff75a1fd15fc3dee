import { getOrCreate } from "../../../core/collections/group-by";
import type { Reader } from "../../reader";
import type { ScalarKind } from "../../value-letters";
import { type AvroMeaning, getPlainLayout, type ReadAvro } from "../avro-layout";
import { type Skip, skipDecoded, skipSymbol, type TextProbe } from "./text-probe";

/** Deeper types are decoded. Named types can nest without a limit. */
const MAX_DEPTH = 20;

/** Compiles the types of an Avro schema to functions that validate their values without building them. */
export class AvroSkips {
  private readonly known = new Map<ReadAvro, Skip>();

  constructor(private readonly probe?: TextProbe) {}

  compile(read: ReadAvro, depth = 0): Skip {
    const create = () => (depth < MAX_DEPTH && this.compileLayout(read, depth + 1)) || skipDecoded(read, this.probe);
    return getOrCreate(this.known, read, create);
  }

  private compileLayout(read: ReadAvro, depth: number): Skip | undefined {
    const { probe } = this;
    const layout = getPlainLayout(read);
    if (!layout) return undefined;
    switch (layout.kind) {
      case "record": {
        if (layout.fields.some(({ name }) => probe?.mayBeIn(name))) return () => false;
        const skips = layout.fields.map((field) => this.compile(field.read, depth));
        return (reader) => reader.budget.nest(skipAll, reader, skips);
      }
      case "union": {
        const skips = layout.branches.map((branch) => this.compile(branch, depth));
        return (reader) => skips[Number(reader.zigzag())]?.(reader) ?? false;
      }
      case "array":
      case "map": {
        const item = this.compile(layout.item, depth);
        // A key that is not text turns a map into a list of pairs.
        if (layout.kind === "map" && probe?.mayBeIn(["key", "value"])) return undefined;
        const skips = layout.kind === "map" ? [this.skipString, item] : [item];
        return (reader) => reader.budget.nest(skipBlocks, reader, skips);
      }
      case "enum":
        return skipSymbol(read, layout.symbols, probe);
      case "boolean":
        return skipSymbol(read, [true, false], probe);
    }
    const { meaning } = layout;
    if (!meaning) return undefined;
    if (meaning.kind === "string") return this.skipString;
    if (meaning.kind === "null") return skipSymbol(read, [null], probe);
    if (probe?.mayBeInKind(toScalarKind(meaning))) return undefined;
    // Only decoding tells whether a decimal is within the limits.
    if (meaning.kind === "decimal") return skipDecoded(read, undefined);
    return layout.kind === "fixed" ? (reader) => reader.advance(layout.size) >= 0 : (reader) => reader.varint() >= 0;
  }

  private readonly skipString: Skip = (reader) => {
    const length = reader.size(reader.zigzag());
    return this.probe ? this.probe.skipString(reader, length) : reader.advance(length) >= 0;
  };
}

function toScalarKind({ kind }: AvroMeaning): ScalarKind {
  if (kind === "integer" || kind === "decimal" || kind === "uuid") return kind;
  return kind === "float" || kind === "double" ? "float" : "time";
}

function skipAll(reader: Reader, skips: readonly Skip[]): boolean {
  reader.budget.spend(skips.length + 1);
  for (const skip of skips) if (!skip(reader)) return false;
  return true;
}

/** Blocks with a negative count are rare, and left to the decoder. */
function skipBlocks(reader: Reader, skips: readonly Skip[]): boolean {
  for (;;) {
    let count = Number(reader.zigzag());
    if (count <= 0) return count === 0;
    for (; count > 0; count--) if (!skipAll(reader, skips)) return false;
  }
}

// Completes a baseline's file from its schema. It reads indentation, since a file that is being typed is often invalid YAML.
import type { Schema } from "./schema";

export interface Completion {
  readonly text: string;
  readonly description?: string;
  /** True if the text is a name, which a value must follow. */
  readonly isName: boolean;
  /** The column from which the text replaces what was typed. */
  readonly start: number;
}

/** Matches the indentation and the name of a line. A pattern has colons too, but no space follows them. */
const NAMED_LINE = /^( *)([^\s#].*?):(?: +|$)/;

/** Lists the names or values that fit at the cursor. The caller cuts the line at `row` off at the cursor. */
export function complete(root: Schema, lines: readonly string[], row: number): readonly Completion[] {
  const line = lines[row] ?? "";
  if (/(?:^|\s)#/.test(line)) return [];
  const indent = line.search(/\S|$/);
  const parent = listParents(lines, row, indent).reduce(enter, root);
  const named = NAMED_LINE.exec(line);
  if (named) {
    if (!named[0].endsWith(" ")) return [];
    const { examples = [], enum: values = [] } = enter(parent, named[2] ?? "");
    return [...examples, ...values].map((value) => ({ text: `${value}`, isName: false, start: named[0].length }));
  }
  const present = listSiblings(lines, row, indent);
  return Object.entries(parent.properties ?? {})
    .filter(([name]) => !present.includes(name))
    .map(([name, { description }]) => ({ text: name, description, isName: true, start: indent }));
}

const enter = ({ properties = {}, additionalProperties }: Schema, name: string): Schema =>
  (Object.hasOwn(properties, name) ? properties[name] : additionalProperties) || {};

/** The names of the mappings that contain a line, with the outermost first. */
function listParents(lines: readonly string[], row: number, indent: number): readonly string[] {
  const parents: string[] = [];
  for (let [at, depth] = [row - 1, indent]; at >= 0 && depth > 0; at--) {
    const [, spaces, name] = NAMED_LINE.exec(lines[at] ?? "") ?? [];
    if (spaces === undefined || name === undefined || spaces.length >= depth) continue;
    parents.unshift(name);
    depth = spaces.length;
  }
  return parents;
}

function listSiblings(lines: readonly string[], row: number, indent: number): readonly string[] {
  return [lines.slice(0, row).reverse(), lines.slice(row + 1)].flatMap((side) => {
    const named = side.map((line) => NAMED_LINE.exec(line)).filter((match) => match !== null);
    const end = named.findIndex(([, spaces = ""]) => spaces.length < indent);
    return named
      .slice(0, end < 0 ? undefined : end)
      .flatMap(([, spaces, name = ""]) => (spaces?.length === indent ? name : []));
  });
}

/** The types of CQL, as `system_schema` writes them: `frozen<map<text, frozen<address>>>`, `vector<float, 3>`. */
export interface CqlType {
  /** in lower case, except the name of a type of the user's own */
  readonly name: string;
  readonly of: readonly CqlType[];
  /** elements of a vector */
  readonly length?: number;
}

/** The fields of a keyspace's own types. */
export type OwnTypes = ReadonlyMap<string, readonly (readonly [field: string, type: CqlType])[]>;

const MAX_DEPTH = 50;

/** Reads a type. Of what cannot be read, the name is the text itself: its values are shown as bytes. */
export function parseType(text: string): CqlType {
  const tokens = text.match(/"(?:[^"]|"")*"|'[^']*'|[<>,]|[^<>,\s"']+/g) ?? [];
  let at = 0;
  const read = (depth: number): CqlType | undefined => {
    const name = tokens[at++];
    if (name === undefined || /^[<>,]$/.test(name) || depth > MAX_DEPTH) return undefined;
    const own = name.startsWith('"') ? name.slice(1, -1).replaceAll('""', '"') : name;
    if (tokens[at] !== "<") return { name: own, of: [] };
    const of: CqlType[] = [];
    let length: number | undefined;
    do {
      at++;
      if (name === "vector" && of.length === 1) length = Number(tokens[at++]);
      else {
        const inner = read(depth + 1);
        if (!inner) return undefined;
        of.push(inner);
      }
    } while (tokens[at] === ",");
    if (tokens[at++] !== ">") return undefined;
    const [first] = of;
    // It only says that the value is written as a whole.
    return name === "frozen" ? first : { name, of, ...(length === undefined ? {} : { length }) };
  };
  return read(0) ?? { name: text, of: [] };
}

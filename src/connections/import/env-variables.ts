import type { ImportContext, Properties } from "./context";
import { createExpander, shellVariables } from "./placeholders";

/** Node's `parseEnv` cuts a password at `#`, and a JAAS line at `\"`. These are the rules of Compose and python-dotenv. */
const ASSIGNMENT =
  /^[ \t]*(?:export +)?([\w.-]+)[ \t]*=(?:[ \t]*'([^']*)'|[ \t]*"((?:\\.|[^"\\])*)"|[ \t]*`([^`]*)`|(.*))/gm;
const BARE_VARIABLE = /\$([A-Z][A-Z\d_]{2,})/g;

/** The variables of a .env file, with placeholders expanded except in single quotes. Empty if there is no such file. */
export const loadVariables = (file: string, context: ImportContext): Promise<Properties> => loadLayer(file, context);

/** The variables of files that override each other, the weakest first. A placeholder gets the value that wins. */
export async function loadLayers(files: readonly string[], context: ImportContext): Promise<Properties> {
  const layers: Properties[] = [];
  // The first round finds what the later files define, and the second one uses that in the earlier files.
  for (const [index, file] of [...files.entries(), ...files.entries()])
    layers[index] = await loadLayer(file, context, flatten(layers.slice(0, index)), flatten(layers.slice(index + 1)));
  return flatten(layers);
}

const flatten = (layers: readonly Properties[]): Properties => new Map(layers.flatMap((layer) => [...layer]));

async function loadLayer(
  file: string,
  context: ImportContext,
  weaker?: Properties,
  stronger?: Properties,
): Promise<Properties> {
  const parse = (content: string) => parseVariables(content, context.env, weaker, stronger);
  return (await context.load(file, parse)) ?? new Map();
}

export function parseVariables(
  content: string,
  env: ImportContext["env"],
  weaker?: Properties,
  stronger?: Properties,
): Properties {
  const variables = new Map<string, string>();
  const lookup = (name: string) => stronger?.get(name) ?? variables.get(name) ?? weaker?.get(name);
  const expand = createExpander(shellVariables(lookup, env));
  // A `$` is also common in passwords, so it begins a placeholder only where that is evident.
  const withBraces = (value: string) =>
    value.replace(BARE_VARIABLE, (bare, name) => (lookup(name) !== undefined || bare === value ? `\${${name}}` : bare));
  for (const [, name = "", literal, quoted, backticked, plain = ""] of content.matchAll(ASSIGNMENT)) {
    const value = quoted === undefined ? (backticked ?? plain.replace(/\s#.*/, "").trim()) : unescaped(quoted);
    variables.set(name, literal ?? expand(withBraces(value)));
  }
  return variables;
}

const unescaped = (quoted: string): string =>
  quoted.replace(/\\(["\\n])/g, (_, escaped: string) => (escaped === "n" ? "\n" : escaped));

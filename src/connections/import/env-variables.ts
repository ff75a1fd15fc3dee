import type { ImportContext, Properties } from "./context";
import { expand, shellVariables } from "./placeholders";

/** Node's `parseEnv` cuts a password at `#`, and a JAAS line at `\"`. These are the rules of Compose and python-dotenv. */
const ASSIGNMENT =
  /^[ \t]*(?:export +)?([\w.-]+)[ \t]*=(?:[ \t]*'([^']*)'|[ \t]*"((?:\\.|[^"\\])*)"|[ \t]*`([^`]*)`|(.*))/gm;
const BARE_VARIABLE = /\$([A-Z][A-Z\d_]{2,})/g;

/** The variables of a .env file, with placeholders expanded except in single quotes. Empty if there is no such file. */
export async function loadVariables(file: string, context: ImportContext): Promise<Properties> {
  const parse = (content: string) => {
    const variables = new Map<string, string>();
    const resolve = shellVariables((name) => variables.get(name), context.env);
    // A `$` is also common in passwords, so it begins a placeholder only where that is evident.
    const withBraces = (value: string) =>
      value.replace(BARE_VARIABLE, (bare, name) => (variables.has(name) || bare === value ? `\${${name}}` : bare));
    for (const [, name = "", literal, quoted, backticked, plain = ""] of content.matchAll(ASSIGNMENT)) {
      const value = quoted === undefined ? (backticked ?? plain.replace(/\s#.*/, "").trim()) : unescaped(quoted);
      variables.set(name, literal ?? expand(withBraces(value), resolve));
    }
    return variables;
  };
  return (await context.load(file, parse)) ?? new Map();
}

const unescaped = (quoted: string): string =>
  quoted.replace(/\\(["\\n])/g, (_, escaped: string) => (escaped === "n" ? "\n" : escaped));

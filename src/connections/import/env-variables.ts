import { parseEnv } from "node:util";
import type { ImportContext, Properties } from "./context";
import { expand, shellVariables } from "./placeholders";

/** The variables of a .env file, with `${NAME}` expanded except in single quotes. Empty if there is no such file. */
export async function loadVariables(file: string, context: ImportContext): Promise<Properties> {
  const parse = (content: string) => {
    const raw = new Map(Object.entries(parseEnv(content)));
    const variables = new Map<string, string>();
    const resolve = shellVariables((name) => variables.get(name), context.env);
    // parseEnv keeps neither the order nor the quotes, and expansion depends on both.
    for (const [, name = "", quote] of content.matchAll(/^[ \t]*(?:export +)?([\w.-]+)[ \t]*=[ \t]*(')?/gm)) {
      const value = raw.get(name);
      if (value !== undefined) variables.set(name, quote ? value : expand(value, resolve));
    }
    return variables;
  };
  return (await context.load(file, parse)) ?? new Map();
}

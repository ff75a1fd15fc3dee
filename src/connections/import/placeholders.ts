import { text } from "../../core/text";
import type { Environment } from "../profile";
import { skipped } from "./context";
import { reference } from "./references";

const MAX_STEPS = 200;
const MAX_LENGTH = 64 * 1024;
/** @limit Views | What placeholders add to a file from which connections are imported | {count} characters */
const MAX_GROWTH = 4_000_000;

type Resolve = (body: string, expandNested: (input: string) => string) => string;
export type Lookup = (name: string) => string | undefined;

/**
 * Returns a function that replaces each `${body}`, which may contain others. Its calls share one budget, so a file has
 * one such function.
 * @param isShell whether `$NAME` is a placeholder too, and `$$` a dollar sign
 */
export function createExpander(resolve: Resolve, isShell = false): (input: string) => string {
  let growth = 0;
  return (input) => {
    const result = expand(input, resolve, isShell);
    const added = Math.max(0, result.length - input.length);
    if (growth + added > MAX_GROWTH) throw expandsTooFar();
    growth += added;
    return result;
  };
}

const expandsTooFar = () => skipped(text("A placeholder refers to itself or expands too far."));

function expand(input: string, resolve: Resolve, isShell: boolean): string {
  let steps = 0;
  const run = (source: string): string => {
    const pattern = isShell ? /\$(\{|\$|[a-z_]\w*)/gi : /\$(\{)/g;
    let result = "";
    let position = 0;
    for (let match = pattern.exec(source); match; match = pattern.exec(source)) {
      const [, token = ""] = match;
      const start = pattern.lastIndex;
      const end = token === "{" ? afterClosingBrace(source, start) : start;
      if (end === undefined) break;
      if (++steps > MAX_STEPS || result.length > MAX_LENGTH) throw expandsTooFar();
      const body = token === "{" ? source.slice(start, end - 1) : token;
      result += source.slice(position, match.index) + (token === "$" ? "$" : resolve(body, run));
      position = end;
      pattern.lastIndex = end;
    }
    return result + source.slice(position);
  };
  return run(input);
}

function afterClosingBrace(source: string, start: number): number | undefined {
  let depth = 1;
  for (let index = start; index < source.length; index++) {
    if (source[index] === "{") depth++;
    else if (source[index] === "}" && --depth === 0) return index + 1;
  }
  return undefined;
}

/**
 * `${NAME}` with the operators `-`, `+` and `?`, each with an optional colon, as in Compose and .env files.
 * @param lastResort for a variable that is not set and has no default
 */
export const shellVariables =
  (lookup: Lookup, env: Environment, lastResort?: Lookup): Resolve =>
  (body, expandNested) => {
    const [, name, colon, operator, argument = ""] = /^(\w+)(?:(:?)([-+?])(.*))?$/s.exec(body) ?? [];
    if (!name) return `\${${body}}`;
    const value = lookup(name) ?? (env[name] && reference(name));
    const isSet = colon ? !!value : value !== undefined;
    if (operator === "+") return isSet ? expandNested(argument) : "";
    if (operator === "-" && !isSet) return expandNested(argument);
    return value ?? lastResort?.(name) ?? reference(name);
  };

import { splitWords } from "../../../core/input/shell-words";
import { type Option, splitOnce } from "./loose-url";

export interface CommandLine {
  /** the names include their dashes; a switch has the value "true" */
  readonly options: readonly Option[];
  readonly operands: readonly string[];
}

export interface Program {
  /** matches the program's file name without its extension */
  readonly name: RegExp;
  /** options that take no value; any other option takes the next argument, unless that is an option too */
  readonly switches?: RegExp;
  /** the options whose value may begin with a dash */
  readonly secrets?: RegExp;
  /** the long options that have a single dash */
  readonly words?: RegExp;
}

/** Parses a command line up to the first pipe or redirection. Variables set before the program count as options. */
export function parseCommandLine(input: string, program: Program): CommandLine | undefined {
  const words = splitWords(input) ?? [];
  const start = words.findIndex((word) => word !== "sudo" && !/^\w+=/.test(word));
  const [path = "", ...args] = words.slice(start);
  const file = (path.split(/[\\/]/).at(-1) ?? "").replace(/\.(sh|exe|bat|cmd)$/, "");
  if (!args.length || !program.name.test(file)) return undefined;
  const options = assignments(words.slice(0, start));
  const operands: string[] = [];
  for (let arg = args.shift(); arg !== undefined && !/^(\|+|&&|;|\d?>+|<)$/.test(arg); arg = args.shift()) {
    if (!/^-./.test(arg)) {
      operands.push(arg);
      continue;
    }
    const isLong = arg.startsWith("--") || program.words?.test(arg);
    const [name, attached] = isLong ? splitOnce(arg, "=") : [arg.slice(0, 2), arg.slice(2) || undefined];
    if (!isLong && attached && program.switches?.test(name) && /^[a-z]{1,4}$/i.test(attached)) {
      // `-iku` is short for `-i -k -u`.
      args.unshift(name, `-${attached}`);
      continue;
    }
    const isSecret = program.secrets?.test(name) ?? false;
    const hasValue = !program.switches?.test(name) && !(args[0] ?? "--").startsWith(isSecret ? "--" : "-");
    options.push([name, attached ?? (hasValue ? args.shift() : undefined) ?? (isSecret ? "" : "true")]);
  }
  return { options, operands };
}

/** The entries of the form `name=value`. */
export const assignments = (entries: readonly string[]): Option[] =>
  entries.flatMap((entry): Option[] => {
    const [name, value] = splitOnce(entry, "=");
    return value === undefined ? [] : [[name.trim(), value.trim()]];
  });

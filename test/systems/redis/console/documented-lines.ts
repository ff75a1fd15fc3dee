// Random lines in the syntax that a server gives in COMMAND DOCS, so that they owe nothing to our table.
import { redisCli } from "../../../../dev/servers/redis";
import type { Random } from "../../../support/random";
import type { OwnServer } from "../own-server";

interface Argument {
  readonly name: string;
  readonly type: string;
  readonly token?: string;
  readonly flags?: readonly string[];
  readonly arguments?: readonly Argument[];
}

export interface CommandDocs {
  /** such as `hash` or `generic` */
  readonly group: string;
  readonly arguments?: readonly Argument[];
  readonly subcommands?: Readonly<Record<string, CommandDocs>>;
}

/** By name in upper case, with the subcommand. */
export async function readDocs(server: OwnServer): Promise<ReadonlyMap<string, CommandDocs>> {
  const docs: Record<string, CommandDocs> = JSON.parse(await redisCli(server, ["-3", "--json", "COMMAND", "DOCS"]));
  return new Map(
    Object.entries(docs)
      .flatMap(([name, one]) => Object.entries(one.subcommands ?? { [name]: one }))
      .map(([name, one]) => [name.toUpperCase().replace("|", " "), one]),
  );
}

/** The first letter of the keys that each group of commands works on. */
const PREFIXES: Readonly<Record<string, string>> = {
  string: "s",
  bitmap: "s",
  hash: "h",
  list: "l",
  set: "t",
  "sorted-set": "z",
  geo: "z",
  stream: "x",
  module: "v",
};

/** The values of arguments, by their name or else their type. They are few, so that lines often meet data. */
const VALUES: readonly (readonly [RegExp, string])[] = [
  [/^group(?:name)?$/, "g"],
  [/^(?:id|ID|last-?id|max-deleted-(?:entry-)?id)$/, "1-1 2-1 3-1 2"],
  [/^threshold$/, "0 1 1 2 9"],
  [/^(?:min|max)$/, "-inf +inf 1 2 - + [a [b"],
  [/^(?:seconds|milliseconds)$/, "0 1 30000 900000000"],
  [/^unix-time$/, "1 9000000000 9000000000000"],
  [/^(?:integer|double)$/, "-1 0 1 2 3"],
  [/./, "a b c"],
];

/** The words of one line. Adjacent options come in any order, which Redis accepts although its manual does not say so. */
export function buildLine(random: Random, name: string, docs: CommandDocs): string[] {
  const times = 1 + random.below(3);
  const pickValue = ({ name: role, type }: Argument): string => {
    if (type === "key") return `${PREFIXES[docs.group] ?? random.pick([..."shltzx"])}${1 + random.below(3)}`;
    if (/^num(?:keys|fields|ids)$/.test(role)) return `${times}`;
    if (name === "XREADGROUP" && /^id$/i.test(role)) return random.pick([">", ">", "0"]);
    if (name === "XADD" && role === "id") return "*";
    const [, values = ""] =
      VALUES.slice(0, -1).find(([names]) => names.test(role) || names.test(type)) ?? VALUES.at(-1) ?? [];
    return random.pick(values.split(" "));
  };
  const buildValue = (argument: Argument): string[] => {
    if (argument.type === "pure-token") return [];
    if (argument.type === "oneof") return build(random.pick(argument.arguments ?? []));
    return argument.type === "block" ? (argument.arguments ?? []).flatMap(build) : [pickValue(argument)];
  };
  const build = (argument: Argument): string[] => {
    const { token, flags = [] } = argument;
    if (flags.includes("optional") && random.chance(0.6)) return [];
    const keyword = token ? [token] : [];
    // The manual of VADD leaves out the number of values.
    if (name === "VADD" && token === "VALUES") return [token, "1"];
    const values = Array.from({ length: flags.includes("multiple") ? times : 1 }, () => buildValue(argument));
    return flags.includes("multiple_token")
      ? values.flatMap((one) => [...keyword, ...one])
      : [...keyword, ...values.flat()];
  };
  const parts = (docs.arguments ?? []).map(build).filter((words) => words.length > 0);
  const isOption = (words: readonly string[] = []) =>
    /^(?!STREAMS)[A-Z]{2}/.test(words[0] ?? "") && name !== "BITOP" && name !== "VADD";
  for (let at = 1; at < parts.length; at++)
    for (let to = at; to > 0 && isOption(parts[to]) && isOption(parts[to - 1]) && random.chance(0.5); to--)
      parts.splice(to - 1, 0, ...parts.splice(to, 1));
  return [...name.split(" "), ...parts.flat()];
}

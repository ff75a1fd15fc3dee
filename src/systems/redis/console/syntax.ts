// Matches arguments to a syntax such as `numkeys key … [LIMIT offset count] <A x|B>`.
import type { ByteString } from "../command-files/split-line";

export interface SyntaxMatch {
  /** The word of the syntax for each argument, up to the first that does not fit: `key`, `LIMIT`, `offset`. */
  readonly roles: readonly string[];
  readonly fits: boolean;
}

/** A run of options, which may come in any order; optional arguments; or required ones. */
const PARTS = /((?:[[<][A-Z][^\]>]*[\]>] ?)+)|\[([^\]]*)\]|([a-z][^[<]*)/g;

const listNames = (part: string): string[] => part.match(/\w+(?: …)?/g) ?? [];

/** Which options are required or exclude each other is left to the server. */
export function matchSyntax(syntax: string, args: readonly ByteString[]): SyntaxMatch {
  const roles: string[] = [];
  /** the value of `numkeys` or `numfields` */
  let announced: number | undefined;

  const take = (names: readonly string[]): boolean =>
    names.every((name, index) => {
      const [role = "", repeats] = name.split(" ");
      const left = args.length - roles.length;
      const wanted = repeats ? (announced ?? left / (names.length - index)) : 1;
      if (role.startsWith("num")) announced = Number(args[roles.length]);
      for (let taken = 0; taken < Math.min(wanted, left); taken++) roles.push(role);
      return Number.isInteger(wanted) && wanted >= 1 && wanted <= left;
    });

  const takeOptions = (options: readonly string[][]): boolean => {
    while (roles.length < args.length) {
      const word = args[roles.length]?.toUpperCase();
      const option = options.find(([keyword]) => keyword === word);
      if (!option) break;
      if (!take(option)) return false;
    }
    return true;
  };

  const isTaken = [...syntax.matchAll(PARTS)].every(([, options, optional, required = ""]) => {
    if (options) return takeOptions(options.split(/[[<|]/).map(listNames));
    return optional ? roles.length === args.length || take(listNames(optional)) : take(listNames(required));
  });
  return { roles, fits: isTaken && roles.length === args.length };
}

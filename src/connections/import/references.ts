// A variable that a project does not define stays `${env:NAME}` in the imported connection.
import type { FoundConnection } from "../../core/contract/found-connection";
import type { Value } from "../../core/contract/system";

const REFERENCE = /\$\{env:([^}]{1,200})\}/g;
/** Stand-ins for ports count down from here. */
const LAST_PORT = 65_534;

export const reference = (name: string): string => `\${env:${name}}`;

export const isReference = (value: string): boolean => /^\$\{env:[^}]+\}$/.test(value);

/** Must find every name that a profile would read, however long. */
export const variablesIn = (value: Value): readonly string[] =>
  stringsOf(value).flatMap((part) => [...part.matchAll(/\$\{env:([^}]*)/g)].map(([, name = ""]) => name));

export const stringsOf = (value: Value): readonly string[] =>
  typeof value === "object" ? Object.values(value) : [String(value)];

/** Runs a parser that does not know references: `mask` replaces them with words and ports, which are restored in the result. */
export function withMaskedReferences(
  parse: (mask: (input: string) => string) => FoundConnection | undefined,
): FoundConnection | undefined {
  const originals = new Map<string, string>();
  const found = parse((input) =>
    input.replace(REFERENCE, (original: string, _name: string, at: number) => {
      const isPort = input[at - 1] === ":" && /^[,/?]?$/.test(input.charAt(at + original.length));
      const standIn = isPort ? String(LAST_PORT - originals.size) : `masked${originals.size}variable`;
      originals.set(standIn, original);
      return standIn;
    }),
  );
  if (!found || !originals.size) return found;
  const restore = (_key: string, value: unknown) =>
    typeof value === "string"
      ? value.replace(/masked\d+variable|\b65\d{3}\b/g, (standIn) => originals.get(standIn) ?? standIn)
      : value;
  return JSON.parse(JSON.stringify(found), restore);
}

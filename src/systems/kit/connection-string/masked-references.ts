const REFERENCE = /\$\{env:([^}]{1,200})\}/g;
/** The first stand-in for a port. Further ones count down from it. */
const LAST_PORT = 65_534;

/**
 * Runs a parser that does not understand `${env:NAME}`. `mask` replaces each reference with a stand-in word or port,
 * and the references are restored in the result.
 */
export function withMaskedReferences<Found>(parse: (mask: (input: string) => string) => Found): Found {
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

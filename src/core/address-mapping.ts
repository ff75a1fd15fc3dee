// A proposed address map is attached to the sentence that reports a node as unreachable. A failure often becomes part
// of a gap, a finding or another failure, and only its sentences get there.
import type { Address } from "./address";
import { type AddressMapping, type Argument, advise, type Text, text } from "./text";

export const MAP_ADDRESSES = text("Map Addresses…");

export const withMapping = (sentence: Text, mapping: AddressMapping | undefined): Text =>
  mapping && "message" in sentence ? { ...sentence, mapping } : sentence;

/** The proposals in some texts and their arguments, as one; undefined if there are none. */
export function findMapping(...parts: readonly (Argument | undefined)[]): AddressMapping | undefined {
  const found = parts.flatMap(listMappings);
  const field = found[0]?.field;
  const entries = found.flatMap((one) => (one.field === field ? Object.entries(one.entries) : []));
  return field === undefined ? undefined : { field, entries: Object.fromEntries(entries) };
}

function listMappings(part: Argument | undefined): readonly AddressMapping[] {
  if (typeof part !== "object" || !("message" in part)) return [];
  return part.mapping ? [part.mapping] : part.args.flatMap(listMappings);
}

/** The entries as a profile has them. */
export function formatMapping({ entries }: AddressMapping): string {
  const pairs = Object.entries(entries).map(([announced, reached]) => `"${announced}": "${reached || "HOST:PORT"}"`);
  return `{ ${pairs.join(", ")} }`;
}

/** The entries as they are typed into the box of the field. */
export const formatSuggestion = ({ entries }: AddressMapping): string =>
  Object.entries(entries)
    .map(([announced, reached]) => `${announced}=${reached}`)
    .join(", ");

/** The advice for reasons that have lost the fix of their failure, such as those of gaps: one line, or none. */
export function listMappingAdvice(reasons: readonly Text[]): readonly Text[] {
  const mapping = findMapping(...reasons);
  if (!mapping) return [];
  const cause = "The cluster advertises addresses that may be valid only in its own network.";
  const advice = text(
    "The cluster advertises addresses that may be valid only in its own network. If the nodes are running, map them in the field “{0}”.",
    mapping.field,
    formatMapping(mapping),
  );
  return [advise(advice, { outside: `${cause} If the nodes are running, map them in a profile: "{0}": {1}.` })];
}

const connections = new WeakMap<Error, Address>();

/** Records whose failure this is, so that a notification far from the call can offer its mapping. */
export function noteConnection(error: unknown, connection: Address): void {
  if (error instanceof Error && !findConnection(error)) connections.set(error, connection);
}

export const findConnection = (error: unknown): Address | undefined =>
  error instanceof Error ? (connections.get(error) ?? findConnection(error.cause)) : undefined;

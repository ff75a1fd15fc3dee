// A proposed address map is attached to the sentence that reports a node as unreachable. A failure often becomes part
// of a gap, a finding or another failure, and only its sentences get there.
import type { AddressMapping, Argument, Text } from "./text";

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

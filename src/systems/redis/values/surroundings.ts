// An edit finds an element of a list by its index, and compares its content. After the list has shifted, an equal
// element may be at that index. So the version of such an element also describes its neighbors: `first.last.digest`.
import { countBy } from "../../../core/collections/group-by";
import { bytesListIn } from "../client/replies";
import { computeVersion, digest } from "./entry-target";
import type { KeyReader } from "./key-reader";
import type { StoredEntry } from "./stored-entry";

/** The number of elements on each side that are compared. */
const NEIGHBORS = 4;

/** @param elements adjacent ones, in either order */
export function addSurroundings(elements: readonly StoredEntry[]): readonly StoredEntry[] {
  const versions = elements.map(({ content }) => computeVersion(content));
  const counts = countBy(versions, (version) => [version]);
  return elements.map((element, at) => {
    if (counts.get(versions[at] ?? "") === 1) return element;
    const [from, to] = [Math.max(0, at - NEIGHBORS), Math.min(elements.length - 1, at + NEIGHBORS)];
    const [one = 0, other = 0] = [elements[from]?.position, elements[to]?.position];
    const near = versions.slice(from, to + 1);
    const parts = one < other ? [one, other, digest(near.join())] : [other, one, digest(near.reverse().join())];
    return { ...element, surroundings: parts.join(".") };
  });
}

export async function hasSurroundings(reader: KeyReader, surroundings: string): Promise<boolean> {
  const [first = "", last = "", expected] = surroundings.split(".");
  const elements = bytesListIn(await reader.ask("LRANGE", first, last));
  return digest(elements.map((element) => computeVersion(element)).join()) === expected;
}

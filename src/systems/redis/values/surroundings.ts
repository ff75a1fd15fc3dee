// An edit finds an element of a list by its index, and compares its content. After the list has shifted, an equal
// element may be at that index, even one that did not exist before. So an edit also compares the element's
// surroundings, which are written `first.last.digest`: a range of indexes, and the other elements in it.
import { bytesListIn } from "../client/replies";
import { computeVersion, digest } from "./entry-target";
import type { KeyReader } from "./key-reader";
import type { StoredEntry } from "./stored-entry";

/** The number of elements on each side that are compared. */
const NEIGHBORS = 4;

/** @param elements adjacent ones, in either order */
export function addSurroundings(elements: readonly StoredEntry[]): readonly StoredEntry[] {
  const [one = 0, other = 0] = [elements[0]?.position, elements.at(-1)?.position];
  const versions = elements.map(({ content }) => computeVersion(content));
  if (one > other) versions.reverse();
  return elements.map((element) => ({
    ...element,
    surroundings: formatSurroundings(versions, Math.min(one, other), element.position ?? 0),
  }));
}

/** Reads an element and its surroundings at one moment. Undefined if the list has no such index. */
export async function readSurrounded(
  reader: KeyReader,
  index: number,
  first = Math.max(0, index - NEIGHBORS),
  last = index + NEIGHBORS,
): Promise<{ readonly content: Buffer; readonly surroundings: string } | undefined> {
  const elements = bytesListIn(await reader.ask("LRANGE", `${first}`, `${last}`));
  const versions = elements.map((element) => computeVersion(element));
  const content = elements[index - first];
  return content && { content, surroundings: formatSurroundings(versions, first, index) };
}

/** Compares only the range that was read, so elements may have been appended since. */
export async function hasSurroundings(reader: KeyReader, index: number, surroundings: string): Promise<boolean> {
  const [first, last] = surroundings.split(".").map(Number);
  return (await readSurrounded(reader, index, first, last))?.surroundings === surroundings;
}

/** @param versions those of adjacent elements, of which the first has the index `start` */
function formatSurroundings(versions: readonly string[], start: number, index: number): string {
  const first = Math.max(start, index - NEIGHBORS);
  const near = versions.slice(first - start, index - start + NEIGHBORS + 1);
  return `${first}.${first + near.length - 1}.${digest(near.with(index - first, "").join())}`;
}

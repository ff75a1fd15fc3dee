// An element of a list has no name. After the list has shifted, an equal element may be at its index, even one that did
// not exist before. So an edit also compares the element's surroundings, which are written `first.last.digest.proof`.
// The first three are a range of indexes and the other elements in it, which show that the element has not moved.
// The proof shows that an equal element at another index is the same one:
// - `only` if the whole list was read, and had no equal element;
// - the beginnings of its two neighbors' versions if only a part was read, since the rest may have had an equal one;
// - empty if an equal element was seen.
import { countBy } from "../../../core/collections/group-by";
import { bytesListIn } from "../client/replies";
import { computeVersion, digest } from "./entry-target";
import type { KeyReader } from "./key-reader";
import type { StoredEntry } from "./stored-entry";

/** The number of elements on each side that are compared. */
export const NEIGHBORS = 4;

const ONLY = "only";

/** Gives the version of the element at an index; undefined if it does not exist, or was not read. */
type VersionAt = (index: number) => string | undefined;

export interface Surrounded {
  readonly index: number;
  readonly content: Buffer;
  readonly surroundings: string;
}

/** @param elements adjacent ones, in either order */
export function addSurroundings(elements: readonly StoredEntry[], isWholeList: boolean): readonly StoredEntry[] {
  const [one = 0, other = 0] = [elements[0]?.position, elements.at(-1)?.position];
  const versions = elements.map(({ content }) => computeVersion(content));
  if (one > other) versions.reverse();
  const format = createFormatter(versions, Math.min(one, other), isWholeList);
  return elements.map((element) => ({ ...element, surroundings: format(element.position ?? 0) }));
}

/**
 * Reads an element and its surroundings at one moment. Undefined if the list has no such index.
 * @param replacement gives the surroundings that this value will have in the element's place
 */
export async function readSurrounded(
  reader: KeyReader,
  index: number,
  replacement?: Buffer,
): Promise<Surrounded | undefined> {
  const { first, elements } = await readNear(reader, index);
  const content = elements[index - first];
  if (!content) return undefined;
  const versions = elements.with(index - first, replacement ?? content).map((element) => computeVersion(element));
  const isWholeList = first === 0 && elements.length <= index + NEIGHBORS;
  return { index, content, surroundings: createFormatter(versions, first, isWholeList)(index) };
}

/** Reads the element at an index, whatever its value. Undefined if it has other surroundings. */
export async function readInPlace(
  reader: KeyReader,
  index: number,
  surroundings: string,
): Promise<Surrounded | undefined> {
  const { first, elements } = await readNear(reader, index);
  const versions = elements.map((element) => computeVersion(element));
  const content = elements[index - first];
  return content && isInPlace(surroundings, index, (at) => versions[at - first])
    ? { index, content, surroundings }
    : undefined;
}

async function readNear(reader: KeyReader, index: number) {
  const first = Math.max(0, index - NEIGHBORS);
  return { first, elements: bytesListIn(await reader.ask("LRANGE", `${first}`, `${index + NEIGHBORS}`)) };
}

/** Compares only the range that was read, so elements may have been appended since. */
export function isInPlace(surroundings: string, index: number, versionAt: VersionAt): boolean {
  const [first = 0, last = 0] = surroundings.split(".").map(Number);
  const range = formatRange(index, (at) => (at >= first && at <= last ? versionAt(at) : undefined));
  return surroundings === "" || surroundings.startsWith(range);
}

/** The new surroundings of an element that has moved to an index. Undefined if the one there may be another. */
export function moveSurroundings(surroundings: string, index: number, versionAt: VersionAt): string | undefined {
  const proof = surroundings.split(".").slice(3);
  const isSame = proof[0] === ONLY || listNeighbors(index, versionAt).some((one, side) => one && one === proof[side]);
  return isSame ? [formatRange(index, versionAt), ...proof].join(".") : undefined;
}

/** The surroundings of an element that has an equal one. It can then be found only in its place. */
export const withoutProof = (surroundings: string): string => `${surroundings.split(".", 3).join(".")}.`;

/** @param versions those of adjacent elements, of which the first has the index `start` */
function createFormatter(versions: readonly string[], start: number, isWholeList: boolean): (index: number) => string {
  const counts = countBy(versions, (version) => [version]);
  const versionAt: VersionAt = (index) => versions[index - start];
  return (index) => {
    const proof = isWholeList ? ONLY : listNeighbors(index, versionAt).join(".");
    return `${formatRange(index, versionAt)}.${counts.get(versionAt(index) ?? "") === 1 ? proof : ""}`;
  };
}

const listNeighbors = (index: number, versionAt: VersionAt): readonly string[] =>
  [index - 1, index + 1].map((at) => versionAt(at)?.slice(0, 8) ?? "");

const OFFSETS = Array.from({ length: 2 * NEIGHBORS + 1 }, (_, at) => at - NEIGHBORS);

function formatRange(index: number, versionAt: VersionAt): string {
  const near = OFFSETS.map((offset) => index + offset).filter((at) => versionAt(at) !== undefined);
  return `${near[0]}.${near.at(-1)}.${digest(near.map((at) => (at === index ? "" : versionAt(at))).join())}`;
}

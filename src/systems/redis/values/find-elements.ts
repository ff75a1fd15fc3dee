// Finds elements of a list again: at their index, or else by their value. See `surroundings.ts`.
import { getOrCreate } from "../../../core/collections/group-by";
import { bytesListIn } from "../client/replies";
import { computeVersion } from "./entry-target";
import { MAX_FIELD_BYTES } from "./hash-fields";
import { elementsAtOnce, type KeyReader } from "./key-reader";
import { isInPlace, moveSurroundings, NEIGHBORS, readInPlace, type Surrounded } from "./surroundings";

/** An element as it was read: its index, and `version@surroundings`. */
export interface SeenElement {
  readonly name: Buffer;
  readonly version: string;
}

/** "ambiguous": the list has its value, but that may be another element. */
export type FoundElement = Surrounded | "ambiguous" | "missing";

/** The pages that are searched on each side. One is tried first, since any push during the search aborts a write. */
const MAX_SEARCHED_PAGES = 10;

export async function findElement(reader: KeyReader, seen: SeenElement): Promise<FoundElement> {
  const { index, own, surroundings } = parseSeen(seen);
  if (!Number.isSafeInteger(index) || index < 0) return "missing";
  const element = await readInPlace(reader, index, surroundings);
  if (element && computeVersion(element.content) === own) return element;
  return (await findElements(reader, [seen]))[0] ?? "missing";
}

/** Reads each part of the list at most once. */
export async function findElements(reader: KeyReader, seen: readonly SeenElement[]): Promise<readonly FoundElement[]> {
  const wanted = seen.map(parseSeen);
  const size = await elementsAtOnce(reader, await reader.length("LLEN"));
  const pages = new ListPages(reader, size, new Set(wanted.map(({ own }) => own)));
  const found: FoundElement[] = [];
  for (const element of wanted) found.push(await pages.find(element));
  return found;
}

export const toSeen = ({ index, content, surroundings }: Surrounded): SeenElement => ({
  name: Buffer.from(`${index}`),
  version: `${computeVersion(content)}@${surroundings}`,
});

export function parseSeen({ name, version }: SeenElement) {
  const [own = "", surroundings = ""] = version.split("@");
  return { index: Number(`${name}`), own, surroundings };
}

/** The parts of a list that have been read. Only the wanted values are kept. */
class ListPages {
  private readonly pages = new Map<number, readonly string[]>();
  private readonly matches = new Map<string, { readonly content: Buffer; readonly indexes: number[] }>();

  constructor(
    private readonly reader: KeyReader,
    private readonly size: number,
    private readonly wanted: ReadonlySet<string>,
  ) {}

  async find({ index, own, surroundings }: ReturnType<typeof parseSeen>): Promise<FoundElement> {
    await this.read(index, this.size + NEIGHBORS);
    if (!this.matches.has(own)) await this.read(index, MAX_SEARCHED_PAGES * this.size);
    const match = this.matches.get(own);
    if (!match) return "missing";
    const { content, indexes } = match;
    if (this.versionAt(index) === own && isInPlace(surroundings, index, this.versionAt))
      return { index, content, surroundings };
    const [now = index] = indexes;
    await this.read(now, this.size);
    // The version of a very long value is only its length.
    const isUnique = indexes.length === 1 && content.length <= MAX_FIELD_BYTES;
    const moved = isUnique && moveSurroundings(surroundings, now, this.versionAt);
    return moved ? { index: now, content, surroundings: moved } : "ambiguous";
  }

  private readonly versionAt = (index: number): string | undefined =>
    this.pages.get(Math.floor(index / this.size))?.[index % this.size];

  /** The pages are requested together, so that the list rarely shifts between them. */
  private async read(index: number, distance: number): Promise<void> {
    const { size } = this;
    const unread: number[] = [];
    for (let page = Math.floor(Math.max(0, index - distance) / size); page * size <= index + distance; page++)
      if (!this.pages.has(page)) unread.push(page);
    if (unread.length === 0) return;
    const replies = await this.reader.askAll(
      unread.map((page) => ["LRANGE", `${page * size}`, `${(page + 1) * size - 1}`]),
    );
    for (const [at, page] of unread.entries()) {
      const versions = bytesListIn(replies[at] ?? []).map((content, offset) =>
        this.note(content, page * size + offset),
      );
      this.pages.set(page, versions);
    }
  }

  private note(content: Buffer, index: number): string {
    const version = computeVersion(content);
    if (this.wanted.has(version))
      getOrCreate(this.matches, version, () => ({ content: Buffer.from(content), indexes: [] })).indexes.push(index);
    return version;
  }
}

import { getOrCreate } from "../../../../core/collections/group-by";
import { bytesListIn, numberIn } from "../../client/replies";
import { computeVersion } from "../../values/entry-target";
import { elementsAtOnce, type KeyReader } from "../../values/key-reader";
import { NEIGHBORS } from "../../values/surroundings";

/** The parts of a list around some indexes: the page of each, and one on either side. */
export class ListWindow {
  private readonly elements = new Map<number, { readonly content: Buffer; readonly version: string }>();
  private readonly indexes = new Map<string, number[]>();

  private constructor(readonly length: number) {}

  /** @param listIndexes gets the length of the list. An index outside of it stands for the nearest end. */
  static async read(reader: KeyReader, listIndexes: (length: number) => Iterable<number>): Promise<ListWindow> {
    const window = new ListWindow(numberIn(await reader.ask("LLEN")));
    const size = Math.max(NEIGHBORS, await elementsAtOnce(reader, window.length));
    const pages = new Set<number>();
    for (const index of listIndexes(window.length)) {
      const own = Math.floor(Math.max(0, Math.min(index, window.length - 1)) / size);
      for (const page of [own - 1, own, own + 1]) if (page >= 0 && page * size < window.length) pages.add(page);
    }
    // The pages are requested together, so that the list rarely shifts between them.
    const starts = [...pages].map((page) => page * size);
    const replies = await reader.askAll(starts.map((start) => ["LRANGE", `${start}`, `${start + size - 1}`]));
    for (const [at, start] of starts.entries())
      for (const [offset, content] of bytesListIn(replies[at] ?? []).entries()) window.add(start + offset, content);
    return window;
  }

  contentAt(index: number): Buffer | undefined {
    return this.elements.get(index)?.content;
  }

  versionAt(index: number): string | undefined {
    return this.elements.get(index)?.version;
  }

  /** The indexes of the elements with this version. */
  find(version: string): readonly number[] {
    return this.indexes.get(version) ?? [];
  }

  /**
   * The index before which the most of these neighbors are in their order, and of several the nearest to `near`.
   * Undefined if neither of the two direct neighbors was found.
   */
  findGap(previous: readonly string[], next: readonly string[], near: number): number | undefined {
    const countSide = (side: readonly string[], first: number, step: number) => {
      const other = side.findIndex((version, at) => this.versionAt(first + at * step) !== version);
      return other < 0 ? side.length : other;
    };
    const [best] = [...this.find(previous[0] ?? "").map((index) => index + 1), ...this.find(next[0] ?? "")]
      // An insertion needs the element that follows it.
      .filter((index) => index === this.length || this.elements.has(index))
      .map((index) => ({ index, score: countSide(previous, index - 1, -1) + countSide(next, index, 1) }))
      .sort((one, other) => other.score - one.score || Math.abs(one.index - near) - Math.abs(other.index - near));
    return best?.index;
  }

  private add(index: number, content: Buffer): void {
    const version = computeVersion(content);
    this.elements.set(index, { content, version });
    getOrCreate(this.indexes, version, () => []).push(index);
  }
}

import type { SearchedItem, SearchFilter, SearchLiteral } from "../../core/contract/search";
import { findNearestName } from "../../core/names/nearest-name";
import { joinSentences, type Text, text } from "../../core/text";
import type { Field } from "./fields";
import { compileLiteral } from "./literal";
import { seenFields } from "./seen-fields";

/** The number of items whose field names are collected for a suggestion, unless all fields are found earlier. */
export const SAMPLES = 200;
/** The most names that a suggestion is chosen from. */
const MAX_NAMES = 2_000;

/**
 * Wraps a filter so that it notices fields that no item has, such as misspelled ones. Until an item has a field, the
 * shortcuts of the filter let every item through that may have it. Usually the first item does, so this costs nothing.
 */
export function trackAbsentFields(filter: SearchFilter, fields: readonly Field[]): SearchFilter {
  const { literal, projection } = filter;
  const tracker = new AbsentFields(fields.filter((field) => field.name && isChecked(field, literal)));
  if (!tracker.absent.size) return filter;
  return {
    ...filter,
    literal: literal && { ...literal, next: (bytes, at) => tracker.findNext(literal, bytes, at) },
    projection: projection && {
      ...projection,
      excludes(value) {
        for (const { inValue } of tracker.absent.keys())
          if (
            tracker.isSampling ||
            !inValue ||
            !projection.paths.includes(inValue.path) ||
            inValue.read(value).values.length
          )
            return false;
        return projection.excludes(value);
      },
    },
    matches: (item) =>
      tracker.absent.size ? tracker.check(item).then(() => filter.matches(item)) : filter.matches(item),
    explainAbsentFields: (hasHits) => tracker.explain(hasHits),
  };
}

/** Whether the encoded items that may have a field reach the filter. A literal of one part skips the other parts. */
const isChecked = ({ part }: Field, literal: SearchLiteral | undefined): boolean =>
  !literal || (!literal.inAnyBytes && part !== undefined && (part === "headers" || literal.parts.includes(part)));

class AbsentFields {
  /** The fields that were not found yet, each with a finder for bytes that occur in every plain text that has it. */
  readonly absent = new Map<Field, SearchLiteral["next"] | undefined>();
  /** The fields that some item certainly lacks. Items that cannot be decoded prove nothing. */
  private readonly lacked = new Set<Field>();
  private readonly names = new Set<string>();
  private samples = 0;

  constructor(fields: readonly Field[]) {
    for (const field of fields) {
      const last = splitPath(field.name ?? "").at(-1);
      this.absent.set(field, last && !last.startsWith("$") ? compileLiteral(last, true) : undefined);
    }
  }

  get isSampling(): boolean {
    return this.samples < SAMPLES;
  }

  /** The next position of the literal, or of something that may be an absent field. */
  findNext(literal: SearchLiteral, bytes: Uint8Array, at: number): number {
    if (!this.absent.size) return literal.next(bytes, at);
    if (this.isSampling) return at;
    // Only the nearest occurrence counts. Searching each finder to the end would take quadratic time.
    for (let length = 1024; ; length *= 2) {
      const part = bytes.subarray(0, at + length);
      const found = [literal.next, ...this.absent.values()]
        .map((next) => next?.(part, at) ?? at)
        .filter((one) => one >= 0);
      const nearest = Math.min(...found);
      if (part.length === bytes.length) return found.length ? nearest : -1;
      if (nearest < at + length / 2) return nearest;
    }
  }

  async check(item: SearchedItem): Promise<void> {
    for (const field of this.absent.keys()) {
      const { values, unread } = await field.read(item);
      if (values.length || (await field.alternative?.read(item))?.values.length) this.absent.delete(field);
      else if (!unread) this.lacked.add(field);
    }
    if (!this.absent.size || this.samples++ >= SAMPLES || this.names.size >= MAX_NAMES) return;
    for (const name of await seenFields([item])) this.names.add(name);
  }

  /**
   * Names the fields that no item has.
   * @param hasHits With hits, the absence may be intended, as in `not value.error`, so only a likely typo is reported.
   */
  explain(hasHits: boolean): Text | undefined {
    const written = new Set([...this.absent.keys()].flatMap((field) => (this.lacked.has(field) && field.name) || []));
    const sentences = [...written].flatMap((name) => {
      const nearest = this.suggest(name);
      const absent = text("No scanned item has the field “{0}”.", name);
      if (nearest) return joinSentences(absent, text("Did you mean “{0}”?", nearest));
      return hasHits ? [] : absent;
    });
    return sentences.length ? sentences.reduce(joinSentences) : undefined;
  }

  /** A path that is spelled alike, or else one whose last name is. */
  private suggest(written: string): string | undefined {
    const wanted = splitPath(written);
    const paths = [...this.names].filter((name) => name !== written && name !== "key");
    for (const first of [0, -1]) {
      const compared = (path: readonly string[]) => path.slice(first).join(".");
      // Alone, the name of a type in Extended JSON says nothing: `at.$date` is no suggestion for `date`.
      const candidates = paths
        .map((path) => compared(splitPath(path)))
        .map((name) => (first && name[0] === "$" ? "" : name));
      // The same path with another index, such as `items[9].sku`, is no suggestion.
      if (first === 0 && /\[\d+\]|\.\d+(\.|$)/.test(written) && candidates.includes(compared(wanted))) return undefined;
      const nearest = findNearestName(compared(wanted), candidates);
      if (nearest !== undefined) return paths[candidates.indexOf(nearest)];
    }
    return undefined;
  }
}

/** The names of a path, without its root and its indexes. */
const splitPath = (path: string): readonly string[] =>
  path
    .replace(/^(?:value|key|headers|\$)?(?=[.[])/, "")
    .split(/[.[\]*]/)
    .filter((name) => !/^\d*$/.test(name));

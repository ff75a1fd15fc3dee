// What rows and details say of a key, besides its name and value.
import type { SearchHit } from "../../../../../core/contract/search";
import { duration, size, type Text, text, verbatim } from "../../../../../core/text";

export const UNREAD_VALUES: Readonly<Record<NonNullable<SearchHit["unread"]>, Text>> = {
  trace: text("not read"),
  large: text("large value: open the key to see it"),
  unavailable: text("not read: open the key to see more"),
};

/** A fact that the server has not reported is undefined. */
export function describeKey({ item: { facts } }: SearchHit): Record<"type" | "ttl" | "size", Text | undefined> {
  const [type, ttl, bytes] = [facts.get("key.type"), facts.get("key.ttl"), facts.get("key.size")];
  return {
    type: typeof type === "string" ? verbatim(type) : undefined,
    ttl: typeof ttl === "number" ? duration(ttl * 1_000) : ttl === null ? text("never") : undefined,
    size: typeof bytes === "number" ? size(bytes) : undefined,
  };
}

import type { Constraint } from "./contract/constraint";

/** Joins constraints with “and”. An undefined part holds for every item. */
export function requireAll(parts: readonly (Constraint | undefined)[]): Constraint | undefined {
  const all = parts.flatMap((part) => (part && "all" in part ? part.all : (part ?? [])));
  return all.length > 1 ? { all } : all[0];
}

/** Joins constraints with “or”. An undefined part holds for every item. */
export const requireAny = (parts: readonly (Constraint | undefined)[]): Constraint | undefined =>
  parts.every((part) => part !== undefined) ? { any: parts } : undefined;

import { type Address, segmentBytes } from "../../../../core/address";
import { NEVER_EXPIRES } from "../../../../features/search/key-field-hints";
import { EXPIRY } from "../../../../features/usage/usage-table";
import { namespaceAt } from "../../../../systems/kit/names/name-address";
import type { InitialChoices } from "../../frame/kind";

/**
 * The search for those keys of a sum that never expire. Conditions have no wildcards, so a pattern becomes a prefix and
 * the texts after it, which may match more keys.
 * @param analyzed the address of the analysis, at or below `top`
 */
export function searchLastingKeys(
  analyzed: Address,
  top: Address,
  { filter: pattern = "", facets }: InitialChoices,
): { readonly place: Address; readonly conditions: readonly string[] } {
  // U+FFFD stands for bytes that are not text.
  const [prefix = "", ...rest] = pattern.split(/[*\ufffd]+/);
  const ownPrefix = segmentBytes(analyzed.path[top.path.length] ?? "");
  const own = ownPrefix.length ? analyzed : top;
  return {
    place: rest.length && Buffer.byteLength(prefix) > ownPrefix.length ? namespaceAt(top, prefix) : own,
    conditions: [
      NEVER_EXPIRES,
      ...(facets?.type ?? []).filter(Boolean).map((type) => `key.type = ${quote(type)}`),
      ...(prefix && !rest.length ? [`key = ${quote(prefix)}`] : []),
      ...new Set(rest.filter(Boolean).map((part) => `key contains ${quote(part)}`)),
    ],
  };
}

const quote = (value: string): string => `"${value.replace(/["\\]/g, "\\$&")}"`;

/** The condition that the keys of the chosen facets keep passing while their time to live counts down. */
export function describeFacets({ type = [], ttl = [] }: NonNullable<InitialChoices["facets"]>): string {
  const types = type.filter(Boolean).map((name) => `key.type = ${JSON.stringify(name)}`);
  const ttls = ttl.map((bucket) => {
    const maxMs = EXPIRY[Number(bucket)];
    return maxMs === undefined
      ? "key.ttl is null"
      : Number.isFinite(maxMs)
        ? `key.ttl <= ${maxMs / 1_000}`
        : "key.ttl >= 0";
  });
  return [types, ttls].flatMap((any) => (any.length ? `(${any.join(" or ")})` : [])).join(" and ");
}

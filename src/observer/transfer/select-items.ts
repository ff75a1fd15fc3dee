import type { Address } from "../../core/address";
import { compileFilter } from "../../features/search/filter";
import type { Observer } from "../observer";
import type { QueryInput } from "../operations/query-input";
import { hasKey, readKeyAsPattern } from "../operations/run-query";
import { findLevels, resolveScope } from "../search/scope";
import type { Selection } from "./export-items";

/** The items that a search with this address and these conditions would find. */
export async function selectItems(
  observer: Observer,
  typed: Address,
  input: QueryInput,
  signal: AbortSignal,
): Promise<Selection> {
  const { text, matchCase, where, key, expression, timeZone, from, to, allowTrace } = input;
  const { address, keys } = await resolveScope(observer, typed, false, signal);
  const whole: Selection = { places: [address], allowTrace };
  if ([text, where, key, expression, from, to, keys].every((option) => option === undefined)) return whole;
  const literal = {
    conditions: { text, matchCase, where, key, expression, timeZone },
    source: { from, to, keys },
    isTable: false,
  };
  const byKey = findLevels(observer, address) === "keys" ? readKeyAsPattern(literal) : undefined;
  const isPattern = byKey && !(await hasKey({ observer, signal }, [address], byKey.conditions.keyPattern ?? ""));
  const { conditions, source } = isPattern ? byKey : literal;
  return { ...whole, search: { ...source, filter: compileFilter(conditions) } };
}

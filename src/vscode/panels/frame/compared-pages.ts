// The pages that offer “Compare With…”.
import type { Address } from "../../../core/address";
import { text } from "../../../core/text";
import type { Sessions } from "../../../observer/sessions";
import { findSystem } from "../../../systems/index";
import type { PageKind } from "./kind";

export const COMPARE_WITH = { id: "compareWith", label: text("Compare With…"), icon: "arrow-swap" } as const;

export function isCompared(kind: PageKind<unknown>["id"], sessions: Sessions, address: Address): boolean {
  if (kind !== "search") return kind === "entries" || kind === "diskUsage" || kind === "listTable";
  const system = findSystem(sessions.connection(address)?.system ?? "");
  const place = system?.offers?.search?.placeAt?.(address);
  const isPrefix = system?.names?.levels === "keys" && address.path.at(-1) === "";
  return Boolean(system?.comparedAs?.(address) ?? place?.hasKeyTable ?? place?.language ?? isPrefix);
}

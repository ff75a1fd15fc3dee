// Queries in the language of a database, which only the address of one collection or table takes.
import type { Address } from "../../core/address";
import type { QueryLanguage } from "../../core/contract/place-page";
import { Failure } from "../../core/failure";
import { text } from "../../core/text";
import { findSystem } from "../../systems/index";
import type { Sessions } from "../sessions";

export const findLanguage = (sessions: Pick<Sessions, "connection">, place: Address): QueryLanguage | undefined =>
  findSystem(sessions.connection(place)?.system ?? "")?.offers?.search?.placeAt?.(place)?.language;

/** Throws unless the address takes a query. Any other source would ignore it, and return everything. */
export function requireLanguage(sessions: Pick<Sessions, "connection">, place: Address): void {
  if (findLanguage(sessions, place)) return;
  throw new Failure({
    code: "unsupported",
    misuse: true,
    what: text("A query needs the address of one MongoDB collection or Cassandra table."),
    fix: text("Add its name to the address, or use a condition such as {0}.", "total > 100"),
  });
}

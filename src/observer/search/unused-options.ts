// The hints for options of a query that cannot change its result. They are no errors, since that result is still right.

import type { Address } from "../../core/address";
import type { SearchQuery } from "../../core/contract/search";
import { type Text, text } from "../../core/text";
import { nameOption } from "../../core/wording/advice";
import { findSystem } from "../../systems/index";
import { isLocalAddress } from "../local-files/addresses";
import type { Observer } from "../observer";
import type { Query } from "./query";

type Connections = Pick<Observer, "connection">;

const findOffers = (observer: Connections, address: Address) =>
  findSystem(observer.connection(address)?.system ?? "")?.offers;

export const findSearchOffer = (observer: Connections, address: Address) => findOffers(observer, address)?.search;

/** @param hasRange the command line reads its times in the zone as well */
export function explainUnusedConditions(
  { text: wanted, matchCase, where = [], expression, timeZone }: SearchQuery,
  hasRange: boolean,
): readonly (Text | false)[] {
  return [
    !!matchCase &&
      !wanted &&
      !where.some((condition) => "contains" in condition) &&
      text("Nothing depends on {0}, which is for a text or a part of a field.", nameOption("matchCase")),
    timeZone !== undefined &&
      !expression?.trim() &&
      !hasRange &&
      text("Nothing depends on {0}, which is for the times in an expression or a range.", nameOption("timeZone")),
  ];
}

export const NO_ENTRIES = text(
  "These items are whole ones: {0} is for Redis collections and data files.",
  nameOption("entries", true),
);

export const NO_FORMAT = text("No messages are read, so the chosen format applies to nothing.");

/** Whether the items at a place can be entries or rows. */
export function mayHaveEntries(observer: Observer, place: Address, { item, isTable }: Query): boolean {
  if (observer.disclosure(place)?.isEntry?.(place)) return false;
  if (findSearchOffer(observer, place)?.hasEntries) return !item?.readable || item.offers?.includes("entries") === true;
  // Of the systems with paths, those that have a disk usage have files.
  const hasFiles = isLocalAddress(place) || findOffers(observer, place)?.diskUsage !== undefined;
  return hasFiles && (item ? isTable : true);
}

import type { Address } from "../../core/address";
import type { Table } from "../../decoders/table";
import type { Mask } from "../../features/masking/mask";
import { maskAt } from "../masking/mask-at";
import { maskTable } from "../masking/mask-table";
import type { Observer } from "../observer";
import { openTableAtAddress } from "../tables/open-table";
import type { Query } from "./query";

/** The table that a query reads: its files, in its format, and masked for an agent. Throws a `DecodeError` if there is none. */
export async function openQueriedTable(
  observer: Observer,
  address: Address,
  { chain, source }: Query,
  signal: AbortSignal,
  mask: Mask | undefined,
): Promise<Table> {
  const rules = observer.profiles.rulesFor(address.profile);
  const { table } = await openTableAtAddress(address, observer, signal, rules, chain, source.paths);
  return mask ? maskTable(table, maskAt(observer, mask, address)) : table;
}

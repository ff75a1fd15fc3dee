import type { Address } from "../../core/address";
import { text } from "../../core/text";
import type { Table } from "../../decoders/table";
import type { Mask } from "../../features/masking/mask";
import { readName } from "../../features/masking/mask-value";
import { maskAt } from "../masking/mask-at";
import { maskTable } from "../masking/mask-table";
import { refuse } from "../masking/screen";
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
  const { paths } = source;
  let own = mask && maskAt(observer, mask, address);
  // The names that a pattern stands for count like those of the address, or `secre*` would show `secrets`.
  const selected: typeof paths =
    paths &&
    ((names, mayLeadToMatch) => {
      if (own && paths(names, false)) own = own.enter(readName(Buffer.from(names.join("/"))));
      return paths(names, mayLeadToMatch);
    });
  const { table } = await openTableAtAddress(address, observer, signal, rules, chain, selected);
  const applied = own;
  if (!applied) return table;
  const masked = maskTable(table, applied);
  const readRows = masked.rows;
  const rows: Table["rows"] = async (...range) => {
    const page = await readRows(...range);
    // Folders are listed while the rows are read, so a later match may need a stricter mask.
    if (paths && (applied.hidesAll || own !== applied))
      throw refuse(text("The pattern matches a path that is masked."), text("Use a narrower pattern."));
    return page;
  };
  return Object.assign(masked, { rows });
}

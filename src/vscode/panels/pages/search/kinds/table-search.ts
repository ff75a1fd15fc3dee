import { same } from "../../../../../core/collections/same";
import type { FieldSort } from "../../../../../core/contract/search";
import type { Choices } from "../../../../../webview/panel/protocol/messages";
import { FIELD, type Sort } from "../../../../../webview/panel/protocol/table";
import { PanelSearch } from "../reading/panel-search";
import type { Reading } from "../reading/snapshot";

/** Reads one collection or table, whose server sorts the rows where it can. */
export class TableSearch extends PanelSearch {
  private sort: FieldSort | undefined;

  protected override chooseReading(): Reading {
    return { request: { table: { sort: this.sort } }, whileLoading: "none", keepsOrder: true, followsEdits: true };
  }

  override choose(choices: Partial<Choices>): void {
    super.choose(choices);
    const sort = toFieldSort(choices.sort);
    if (same(sort, this.sort)) return;
    this.sort = sort;
    if (!this.ownSearch || this.run?.count) return;
    // Until the server has answered, it is unknown whether it sorts.
    const { sortable = "any", isSorted } = this.ownSearch.snapshot.table ?? {};
    if (isSorted || sortable === "any" || (sort && sortable.includes(sort.field))) this.refresh();
  }
}

/** The sort of a header for the server; undefined unless its column is a field of the value. */
function toFieldSort(sort: Sort | undefined): FieldSort | undefined {
  const prefix = `${FIELD}value.`;
  return sort?.column.startsWith(prefix)
    ? { field: sort.column.slice(prefix.length), descending: sort.descending }
    : undefined;
}

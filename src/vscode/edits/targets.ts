import { type Address, formatAddress } from "../../core/address";
import type { Edit } from "../../core/contract/edit";
import { Failure } from "../../core/failure";
import { text, verbatim } from "../../core/text";
import { addressOfRow, type Row } from "../tree/rows";

/** The kind of row that edits refer to; undefined for notes. */
function rowKind(row: Row): string | undefined {
  if (row.type === "connection") return "connection";
  return row.type === "node" ? row.node.kind : undefined;
}

export const fits = (edit: Edit, row: Row): boolean => edit.on.includes(rowKind(row) ?? "");

/** The edit that a key starts on a row. Never one of a whole connection, where Delete could mean removing it. */
export const findKeyEdit = (edits: readonly Edit[], key: NonNullable<Edit["key"]>, row: Row): Edit | undefined =>
  row.type === "node" ? edits.find((edit) => edit.key === key && fits(edit, row)) : undefined;

/**
 * The targets of an edit: the clicked row, with the other selected rows if it is one of them; without a clicked row,
 * the selection. Empty if the edit does not apply to any of them.
 * @throws a failure "invalid" if the edit applies only to some of them
 */
export function selectTargets(edit: Edit, clicked: Row | undefined, selected: readonly Row[]): readonly Address[] {
  const meant = clicked && !selected.includes(clicked) ? [clicked] : selected;
  const fitting = meant.filter((row) => fits(edit, row));
  const [first] = fitting;
  if (!first) return [];
  if (!edit.many) {
    if (clicked) return fits(edit, clicked) ? [addressOfRow(clicked)] : [];
    return meant.length === 1 ? [addressOfRow(first)] : [];
  }
  const misfit = meant.find((row) => !fits(edit, row));
  if (misfit) throw onlyPart(misfit);
  const targets = fitting.map(addressOfRow);
  const stranger = targets.find((target) => !sameConnection(target, addressOfRow(first)));
  if (stranger) throw twoConnections(addressOfRow(first), stranger);
  return targets;
}

const sameConnection = (one: Address, other: Address): boolean =>
  one.profile === other.profile && one.connection === other.connection;

const onlyPart = (row: Row): Failure =>
  new Failure({
    code: "invalid",
    what: text(
      "This action is not available for {0}, which is also selected.",
      verbatim(formatAddress(addressOfRow(row))),
    ),
    fix: text("Select only rows that support it."),
  });

const twoConnections = (one: Address, other: Address): Failure =>
  new Failure({
    code: "invalid",
    what: text(
      "Two connections are selected, {0} and {1}.",
      verbatim(`${one.profile} › ${one.connection}`),
      verbatim(`${other.profile} › ${other.connection}`),
    ),
    fix: text("Select rows from one connection."),
  });

import type { Address } from "../../core/address";
import { shown } from "../../core/bytes";
import type { Edit } from "../../core/contract/edit";
import { Failure } from "../../core/failure";
import { text, verbatim } from "../../core/text";
import { addressOfRow, nameOfRow, type Row } from "../tree/rows";

/** The kind of row that edits refer to; undefined for notes. */
function rowKind(row: Row): string | undefined {
  if (row.type === "connection") return "connection";
  return row.type === "node" ? row.node.kind : undefined;
}

export const fits = (edit: Pick<Edit, "on">, row: Row): boolean => edit.on.includes(rowKind(row) ?? "");

/**
 * The rows that a key acts on: a selection of several rows, otherwise the focused row. Ctrl+click leaves the focus on
 * the row that it deselects, so the rest of the selection also wins if it is a single row.
 * @param previous the selection before its last change
 */
export function selectKeyRows(
  focused: Row | undefined,
  selected: readonly Row[],
  previous: readonly Row[],
): readonly Row[] {
  if (selected.length > 1) return selected;
  if (!focused) return [];
  const [only] = selected;
  return only && previous.includes(only) && previous.includes(focused) ? selected : [focused];
}

/**
 * The edit that a key starts on these rows, in whatever order they were selected. Never one of a whole connection,
 * where Delete could mean removing it.
 * @throws a failure "invalid" if there are several rows, and the edit takes only one
 */
export function findKeyEdit(
  edits: readonly Edit[],
  key: NonNullable<Edit["key"]>,
  rows: readonly Row[],
): Edit | undefined {
  const fitting = edits.filter(
    (edit) => edit.key === key && rows.some((row) => row.type === "node" && fits(edit, row)),
  );
  const edit = fitting.find(({ many }) => many) ?? fitting[0];
  if (edit && !edit.many && rows.length > 1) throw onlyOne(edit);
  return edit;
}

/**
 * The targets of an edit: the clicked row, with the other selected rows if it is one of them; without a clicked row,
 * the selection. Empty if the edit does not apply to any of them.
 * @throws a failure "invalid" if the edit applies only to some of them
 */
export function selectTargets(
  edit: Pick<Edit, "on" | "many">,
  clicked: Row | undefined,
  selected: readonly Row[],
): readonly Address[] {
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

function onlyPart(row: Row): Failure {
  const name = nameOfRow(row);
  return new Failure({
    code: "invalid",
    what:
      name === undefined
        ? text("This action is not available for one of the selected rows.")
        : text("This action is not available for “{0}”, which is also selected.", verbatim(shown(name))),
    fix: text("Select only rows that support it."),
  });
}

const onlyOne = ({ title }: Edit): Failure =>
  new Failure({
    code: "invalid",
    what: text("“{0}” is not available for several rows.", title),
    fix: text("Select a single row."),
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

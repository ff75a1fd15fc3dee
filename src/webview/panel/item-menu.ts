import type { MenuItem } from "../shared/menu";
import type { BoundAction } from "./item-actions";

type MenuAction = MenuItem & Pick<BoundAction, "isRare" | "isEdit">;

/** The entries of a menu. Edits form a group of their own, and rare actions a submenu. */
export function arrangeMenu(actions: readonly MenuAction[], moreLabel: string): MenuItem[] {
  const usual = actions.filter(({ isRare }) => !isRare);
  const items = actions.filter(({ isRare }) => isRare);
  const firstEdit = usual.find(({ isEdit }) => isEdit);
  return [
    ...usual.map((action) => ({ ...action, startsGroup: action === firstEdit })),
    ...(items.length ? [{ id: "more", label: moreLabel, items }] : []),
  ];
}

/** Fewer ways to copy a row are not worth another click. */
const MIN_GROUPED_COPIES = 3;

/** Moves the ways to copy a row into a submenu, as in the tree. */
export function groupCopies(actions: readonly MenuAction[], label: string): readonly MenuAction[] {
  const items = actions.filter(({ id }) => id.startsWith("copy"));
  if (items.length < MIN_GROUPED_COPIES) return actions;
  return [...actions.filter((action) => !items.includes(action)), { id: "copies", label, icon: "copy", items }];
}

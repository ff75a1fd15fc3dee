import type { MenuItem } from "../shared/menu";
import type { BoundAction } from "./item-actions";

/** The entries of a menu. Edits form a group of their own, and rare actions a submenu. */
export function arrangeMenu(actions: readonly BoundAction[], moreLabel: string): MenuItem[] {
  const usual = actions.filter(({ isRare }) => !isRare);
  const items = actions.filter(({ isRare }) => isRare);
  const firstEdit = usual.find(({ isEdit }) => isEdit);
  return [
    ...usual.map((action) => ({ ...action, startsGroup: action === firstEdit })),
    ...(items.length ? [{ id: "more", label: moreLabel, items }] : []),
  ];
}

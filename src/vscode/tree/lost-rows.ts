// While VS Code reloads a part of a tree, it still shows the rows but passes `undefined` for them to the commands of
// their menus. A command would take that for a call from the palette, and act on the selection or the active editor.

/** The value of `contributes.menus` in package.json. */
export type Menus = Readonly<
  Record<string, readonly { readonly command?: string; readonly submenu?: string; readonly group?: string }[]>
>;

/** Whether a row's menu has called the command, with the clicked row and the selected ones, and one of them is missing. */
export function hasLostRow(menus: Menus, id: string, args: readonly unknown[]): boolean {
  const [clicked, selected = []] = args;
  if (args.length !== 2 || !Array.isArray(selected) || ![clicked, ...selected].includes(undefined)) return false;
  const isIn = (menu: string): boolean =>
    menus[menu]?.some(({ command, submenu }) => command === id || (submenu !== undefined && isIn(submenu))) ?? false;
  // A button in a view's title gets the same arguments if no row has the focus.
  return isIn("view/item/context") && !isIn("view/title");
}

/** The ID under which a command is a button in rows. Unlike a menu, a button does not focus its row, so a lost one stays unknown. */
export const toButtonId = (id: string): string => `${id}.button`;

export const hasButton = (menus: Menus, id: string): boolean =>
  menus["view/item/context"]?.some(({ command, group }) => command === id && group?.startsWith("inline")) ?? false;

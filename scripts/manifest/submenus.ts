// The submenus of rows, which keep each menu at ten entries or fewer. test/row-menus.test.ts counts them.
import { COPIES, CROWDED, RARE, toVerb } from "../../src/vscode/row-actions/submenus";
import { type Entry, ID } from "./entry";

const ROWS = "view/item/context";
const COPY = `${ID}.copy`;
const MORE = `${ID}.more`;

export const submenus = (): Entry[] => [
  { id: COPY, label: "%submenu.copy%" },
  { id: MORE, label: "%submenu.more%" },
];

/** Moves entries of rows into the submenus. VS Code hides a submenu that is empty for a row. */
export function withSubmenus(menus: Readonly<Record<string, Entry[]>>): Record<string, Entry[]> {
  const top: Entry[] = [];
  const copies: Entry[] = [];
  const more: Entry[] = [];
  for (const entry of menus[ROWS] ?? []) {
    const id = toVerb(String(entry.command));
    const rows = Object.entries(CROWDED).flatMap(([row, own]) => ([...RARE, ...own].includes(id) ? row : []));
    if (COPIES.includes(id)) copies.push(entry);
    else if (rows.length === 0 || String(entry.group).startsWith("inline")) top.push(entry);
    else {
      const isCrowded = `viewItem =~ /^(${rows.join("|")})/`;
      top.push({ ...entry, when: `${entry.when} && !(${isCrowded})` });
      more.push({ ...entry, when: `${entry.when} && ${isCrowded}` });
    }
  }
  const when = `view =~ /^${ID}\\./`;
  top.push({ submenu: COPY, when, group: "2_copy@0" }, { submenu: MORE, when, group: "9_more@1" });
  return { ...menus, [ROWS]: top, [COPY]: copies, [MORE]: more };
}

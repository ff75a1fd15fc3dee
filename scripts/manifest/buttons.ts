// Gives the buttons of rows commands of their own. `toButtonId` says why.
import { toButtonId } from "../../src/vscode/tree/lost-rows";
import type { Entry } from "./entry";

const ROWS = "view/item/context";

/** A button of a row that a live tree may repaint. */
const isNodeButton = ({ group, when }: Entry): boolean =>
  `${group}`.startsWith("inline") && `${when}`.includes("node ");

export function withButtonCommands(commands: readonly Entry[], menus: Readonly<Record<string, Entry[]>>): Entry {
  const { [ROWS]: entries = [], commandPalette = [] } = menus;
  const ids = new Set(entries.filter(isNodeButton).map(({ command }) => command));
  const rename = (entry: Entry) => ({ ...entry, command: toButtonId(`${entry.command}`) });
  const buttons = commands.filter(({ command }) => ids.has(command)).map(rename);
  return {
    commands: [...commands, ...buttons],
    menus: {
      ...menus,
      commandPalette: [...commandPalette, ...buttons.map(({ command }) => ({ command, when: "false" }))],
      [ROWS]: entries.map((entry) => (isNodeButton(entry) ? rename(entry) : entry)),
    },
  };
}

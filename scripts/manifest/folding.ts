import { FOLDED_COMMANDS } from "../../src/vscode/command-kit/folded-commands";
import { type Entry, ID } from "./entry";

/** Adds the conditions of `FOLDED_COMMANDS` to the palette's entries. */
export function withFolding(palette: readonly Entry[]): Entry[] {
  const folded = FOLDED_COMMANDS.map(({ id, when }) => {
    const command = `${ID}.${id}`;
    const own = palette.find((item) => item.command === command)?.when;
    const both = own === undefined ? `${ID}.${when}` : `(${own}) && ${ID}.${when}`;
    return { command, when: when === undefined ? "false" : both };
  });
  return [...palette.filter((item) => !folded.some(({ command }) => command === item.command)), ...folded];
}

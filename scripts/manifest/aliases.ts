// Replaces commands in the palette by their aliases. `toAliasId` says why.
import words from "../../package.nls.json";
import { toAliasId } from "../../src/vscode/command-kit/palette-aliases";
import { type Entry, ID } from "./entry";

const getName = ({ command }: Entry): string => `${command}`.slice(ID.length + 1);
const toTitleKey = (entry: Entry): string => `alias.${getName(entry)}`;
const isAliased = (entry: Entry): boolean => toTitleKey(entry) in words;
const toAlias = (entry: Entry): Entry => ({ ...entry, command: toAliasId(`${entry.command}`) });

export function withAliases(
  commands: readonly Entry[],
  menus: Readonly<Record<string, Entry[]>>,
): [commands: Entry[], menus: Record<string, Entry[]>] {
  const { commandPalette = [] } = menus;
  const aliased = commands.filter(isAliased);
  const aliases = aliased.map((entry) => ({ ...toAlias(entry), title: `%${toTitleKey(entry)}%` }));
  const items = [
    ...aliased.map(({ command = "" }) => ({ command, when: "false" })),
    // `hasAlias` needs an item even for an alias that is always listed.
    ...aliased.map(({ command = "" }) =>
      toAlias({ command, when: commandPalette.find((item) => item.command === command)?.when ?? "true" }),
    ),
  ];
  return [
    [...commands, ...aliases],
    { ...menus, commandPalette: [...commandPalette.filter((item) => !isAliased(item)), ...items] },
  ];
}

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { REPOSITORY } from "../../dev/servers/folders";
import { FOLDED_COMMANDS } from "../../src/vscode/command-kit/folded-commands";

const read = (file: string) => JSON.parse(readFileSync(join(REPOSITORY, file), "utf8"));
const words: Record<string, string> = read("package.nls.json");
const commands: readonly { command: string; title: string; category: string }[] =
  read("package.json").contributes.commands;

const TITLES = FOLDED_COMMANDS.flatMap(({ id }) =>
  commands
    .filter(({ command }) => command.replace(/^clusterObserver\.|FromPalette$/g, "") === id)
    .map(({ category, title }) => `${category}: ${words[title.slice(1, -1)]}`),
).flatMap((title) => [title, title.replace(/ \(.*\)/, "")]);

/** Whether the palette may lack a command, which “More Commands…” then has. */
export const isFolded = (title: string): boolean => TITLES.includes(title);

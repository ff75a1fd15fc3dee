import { commands, type ExtensionContext, l10n } from "vscode";
import { systems } from "../../systems/index";
import { pickOne } from "../command-kit/command";
import { FOLDED_COMMANDS } from "../command-kit/folded-commands";
import { toAliasId } from "../command-kit/palette-aliases";
import type { Services } from "../services";
import { SECTION } from "../settings";

/** In a translated window, VS Code replaces the texts of package.json by objects. */
type Words = string | { readonly value: string };

interface DeclaredCommand {
  readonly command: string;
  readonly title: Words;
  readonly category: Words;
}

const read = (words: Words): string => (typeof words === "string" ? words : words.value);

/** Offers the commands that the palette lists only while they apply, as it would name them. */
export async function showMoreCommands({ extension }: ExtensionContext, { observer }: Services): Promise<void> {
  const declared: readonly DeclaredCommand[] = extension.packageJSON.contributes.commands;
  const find = (id: string) => declared.find(({ command }) => command === id);
  const unused = systems.filter(({ id }) => !observer.connections().some(({ system }) => system === id));
  const items = FOLDED_COMMANDS.flatMap(
    ({ id }) => find(toAliasId(`${SECTION}.${id}`)) ?? find(`${SECTION}.${id}`) ?? [],
  )
    .filter(({ category }) => !unused.some(({ title }) => title === read(category)))
    .map(({ command, category, title }) => ({ command, label: `${read(category)}: ${read(title)}` }))
    .toSorted((one, other) => one.label.localeCompare(other.label));
  const chosen = await pickOne(items, { title: l10n.t("More Commands") });
  if (chosen) await commands.executeCommand(chosen.command);
}

import { commands, type Memento } from "vscode";
import { EXPANDED_VIEWS_KEY } from "../../connections/stored";
import type { Sessions } from "../../observer/sessions";
import { EXPANDED_VIEWS, systems } from "../../systems/index";
import { SECTION } from "../settings";

/**
 * package.json can only collapse fixed views. If there is room because the first systems are not in use, this expands
 * later ones, each once: afterwards VS Code remembers what the user chose.
 */
export async function expandFirstViews(sessions: Sessions, state: Memento): Promise<void> {
  const inUse = systems.filter(({ id }) => sessions.connections().some(({ system }) => system === id));
  const done = state.get<string[]>(EXPANDED_VIEWS_KEY, []);
  const due = inUse
    .slice(0, EXPANDED_VIEWS)
    .filter((system) => systems.indexOf(system) >= EXPANDED_VIEWS && !done.includes(system.id))
    .map(({ id }) => id);
  if (due.length === 0) return;
  await state.update(EXPANDED_VIEWS_KEY, [...done, ...due]);
  for (const id of due) await commands.executeCommand(`${SECTION}.${id}.focus`, { preserveFocus: true });
}

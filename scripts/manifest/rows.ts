// Writes the actions of rows as entries of the trees' menu.
import { findSystem, systems } from "../../src/systems/index";
import { ROW_ACTIONS } from "../../src/vscode/row-actions/row-actions";
import { buildRowPattern } from "../../src/vscode/tree/context-value";
import { type Entry, ID, item, rowOfSystem } from "./entry";

/** The `when` clause for the view of any system, and for the single tree. */
export const IN_TREE = `view =~ /^${ID}\\.(${systems.map(({ id }) => id).join("|")}|tree)$/`;

export const rowActionItems = (): Entry[] =>
  ROW_ACTIONS.flatMap((action) => {
    const { command, group, button, repeatsClick } = action;
    const system = findSystem(action.system ?? "");
    const when = [
      system ? rowOfSystem(system) : IN_TREE,
      `viewItem =~ /${buildRowPattern(action)}/`,
      ...(action.when ? [`${ID}.${action.when}`] : []),
    ].join(" && ");
    return [button && `inline@${button}`, !repeatsClick && group].flatMap((place) =>
      place ? [item(command, when, place)] : [],
    );
  });

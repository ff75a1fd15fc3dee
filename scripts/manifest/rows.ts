// Writes the actions of rows as entries of the trees' menu.
import { findSystem } from "../../src/systems/index";
import { ROW_ACTIONS } from "../../src/vscode/row-actions/row-actions";
import { buildRowPattern } from "../../src/vscode/tree/context-value";
import { type Entry, ID, IN_TREE, item, rowOfSystem } from "./entry";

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

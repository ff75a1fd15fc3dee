// The actions that are in a submenu, which keeps the menu of each row short.
import { systems } from "../../systems/index";

/** The ID of a command without its system: `delete` for `redis.delete`. The lists below have such verbs. */
export const toVerb = (command: string): string => command.replace(/.*\./, "");

export const COPIES = ["copyValue", "copyName", "copyAddress", "copyLink", "copyTo"];

/** The commands that every crowded row has in “More”. */
export const RARE = [
  "openAsJson",
  "openToSide",
  "openAsHex",
  "markNow",
  "addSparkCheckpoint",
  "addFavorite",
  "findInWorkspace",
  "compare",
  "selectForCompare",
  "compareWithSelected",
  "refreshNode",
  "replaceValue",
  "uploadFolder",
  "produce",
  "exportItems",
  "importItems",
];

/** The rows with too many commands, as patterns for the start of `contextValue`, and what else they have in “More”. */
export const CROWDED: Readonly<Record<string, readonly string[]>> = {
  "connection\\.": [
    "showServer",
    "goToKey",
    "goToOffset",
    "goToGroup",
    "watchHealth",
    "unwatchHealth",
    "filter",
    "clearFilter",
    "toggleInternal",
    "disconnect",
    "setPassword",
    "showSent",
    "editProfile",
    "deletePattern",
    "publish",
    "openProfiler",
  ],
  ...Object.fromEntries(
    systems.flatMap(({ id, menus }) =>
      Object.entries(menus?.crowded ?? {}).map(([row, own]) => [`node ${id}\\.${row}`, own]),
    ),
  ),
};

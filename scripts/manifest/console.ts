// What the Redis console contributes. Its code is in `src/vscode/console/`.
import { systems } from "../../src/systems/index";
import {
  CONSOLE_LANGUAGE,
  IN_REDIS_SCRIPT,
  OPEN_CONSOLE,
  REPEAT_LUA_FILE,
  RESPONSES_LANGUAGE,
  RUN_LINES,
  RUN_LUA_FILE,
  SELECT_TARGET,
} from "../../src/vscode/console/console-ids";
import { TEXT_CHANGES } from "../../src/vscode/documents/save-settings";
import { bindSendKey, type Entry, ID, item, toKeyPrefix } from "./entry";

export const IN_CONSOLE = `editorLangId == ${CONSOLE_LANGUAGE}`;

/** The icons by command. */
export const CONSOLE_COMMANDS = {
  [OPEN_CONSOLE]: "terminal",
  [RUN_LINES]: "play",
  [RUN_LUA_FILE]: "play",
  [REPEAT_LUA_FILE]: undefined,
  [SELECT_TARGET]: undefined,
};

const IN_USE = systems.flatMap((system) => (system.loadConsole ? `${toKeyPrefix(system)}.shown` : []));
const FOR_LUA_FILE = ["resourceLangId == lua", ...IN_USE].join(" && ");

/** When the palette lists a command that needs an editor. */
export const CONSOLE_CONDITIONS: Readonly<Record<string, string>> = {
  [RUN_LINES]: IN_CONSOLE,
  [SELECT_TARGET]: IN_CONSOLE,
  [RUN_LUA_FILE]: FOR_LUA_FILE,
  [REPEAT_LUA_FILE]: FOR_LUA_FILE,
};

/** For the title bar and the context menu of an editor. A project that has never connected gets it only for Redis scripts. */
export const LUA_FILE_ITEM = item(
  RUN_LUA_FILE,
  `${FOR_LUA_FILE} && (${ID}.hasConnected || ${ID}.${IN_REDIS_SCRIPT})`,
  "navigation@1",
);

export const CONSOLE_KEYS: Entry[] = [
  bindSendKey(RUN_LINES, IN_CONSOLE),
  bindSendKey(REPEAT_LUA_FILE, `${FOR_LUA_FILE} && ${ID}.${IN_REDIS_SCRIPT}`),
];

export const CONSOLE_LANGUAGES: Entry[] = [
  {
    id: CONSOLE_LANGUAGE,
    aliases: ["%language.console%"],
    extensions: [".redis"],
    firstLine: "^# Target: cluster://",
    configuration: "./media/grammars/console.language-configuration.json",
  },
  { id: RESPONSES_LANGUAGE, aliases: ["%language.responses%"] },
];

export const CONSOLE_GRAMMARS: Entry[] = [
  { language: CONSOLE_LANGUAGE, scopeName: "source.cluster-redis", path: "./media/grammars/console.tmLanguage.json" },
  {
    language: RESPONSES_LANGUAGE,
    scopeName: "source.cluster-responses",
    path: "./media/grammars/responses.tmLanguage.json",
  },
];

export const CONSOLE_SETTINGS: Entry = {
  [`[${CONSOLE_LANGUAGE}]`]: {
    // A console is saved while the user types.
    ...TEXT_CHANGES,
    // Enter after `DEL user:1` must not complete it to `user:12`.
    "editor.acceptSuggestionOnEnter": "off",
    "editor.wordBasedSuggestions": "off",
    "editor.quickSuggestions": { other: "on", strings: "on", comments: "off" },
  },
  [`[${RESPONSES_LANGUAGE}]`]: {
    "editor.wordWrap": "on",
    "editor.lineNumbers": "off",
    "editor.minimap.enabled": false,
    "editor.unicodeHighlight.allowedCharacters": { "›": true },
  },
};

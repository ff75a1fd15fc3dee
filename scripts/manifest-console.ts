// What the Redis console contributes. Its code is in `src/vscode/console/`.
import {
  CONSOLE_LANGUAGE,
  OPEN_CONSOLE,
  RESPONSES_LANGUAGE,
  RUN_LINES,
  SELECT_TARGET,
} from "../src/vscode/console/console-ids";
import { TEXT_CHANGES } from "../src/vscode/documents/save-settings";
import { type Entry, ID } from "./manifest-entry";

export const IN_CONSOLE = `editorLangId == ${CONSOLE_LANGUAGE}`;

/** The icons by command. */
export const CONSOLE_COMMANDS = { [OPEN_CONSOLE]: "terminal", [RUN_LINES]: "play", [SELECT_TARGET]: undefined };

export const CONSOLE_KEY: Entry = {
  command: `${ID}.${RUN_LINES}`,
  key: "ctrl+enter",
  mac: "cmd+enter",
  when: `editorTextFocus && ${IN_CONSOLE}`,
};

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

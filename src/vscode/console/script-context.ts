import { type Disposable, window, workspace } from "vscode";
import { ContextFlag } from "../status-item";
import { IN_REDIS_SCRIPT } from "./console-ids";

const REDIS_NAMES = /\b(?:(?:redis|server)\.p?call|KEYS|ARGV)\b/;

/** Tells scripts for Redis from other Lua files, in which Ctrl+Enter must still insert a line. */
export function followRedisScripts(): Disposable[] {
  const flag = new ContextFlag(IN_REDIS_SCRIPT);
  const update = () => {
    const document = window.activeTextEditor?.document;
    flag.set(document?.languageId === "lua" && REDIS_NAMES.test(document.getText()));
  };
  update();
  return [
    window.onDidChangeActiveTextEditor(update),
    workspace.onDidChangeTextDocument(update),
    // This event also follows a change of the language.
    workspace.onDidOpenTextDocument(update),
  ];
}

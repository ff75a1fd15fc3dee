import { type Disposable, type ExtensionContext, type TextDocument, type Uri, workspace } from "vscode";
import { addressOfTarget, register, type Target } from "../command-kit/command";
import type { EditRunner } from "../edits/edit-runner";
import { report } from "../notifications";
import type { Services } from "../services";
import { CONSOLE_LANGUAGE, OPEN_CONSOLE, REPEAT_LUA_FILE, RUN_LINES, RUN_LUA_FILE, SELECT_TARGET } from "./console-ids";
import type { Consoles } from "./consoles";
import { followRedisScripts } from "./script-context";

/** Registers the commands of the console, and loads the rest with the first of them or of its documents. */
export function registerConsole(context: ExtensionContext, services: Services, editor: EditRunner): Disposable[] {
  let consoles: Promise<Consoles> | undefined;
  const load = () => {
    consoles ??= import("./consoles").then(({ startConsoles }) => startConsoles(context, services, editor));
    return consoles;
  };
  const loadFor = ({ languageId }: TextDocument) => {
    if (languageId === CONSOLE_LANGUAGE) load().catch((error: unknown) => report(error, services.log));
  };
  workspace.textDocuments.forEach(loadFor);
  return [
    workspace.onDidOpenTextDocument(loadFor),
    ...followRedisScripts(),
    ...register(services, {
      [OPEN_CONSOLE]: async (row?: Target) => (await load()).open(addressOfTarget(row)),
      [RUN_LINES]: async (uri?: Uri) => (await load()).run(uri),
      [RUN_LUA_FILE]: async (uri?: Uri) => (await load()).runLuaFile(uri),
      [REPEAT_LUA_FILE]: async () => (await load()).repeatLuaFile(),
      [SELECT_TARGET]: async (uri?: Uri, line?: number) => (await load()).selectTarget(uri, line),
    }),
  ];
}

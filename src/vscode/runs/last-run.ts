import { commands, type DebugConfiguration, type DebugSession, debug, type WorkspaceFolder, workspace } from "vscode";
import type { LastRun } from "../checkpoints/editor-checkpoints";
import { settings } from "../settings";

/** The topmost debug sessions of a run: one, or the members of a compound. */
export class DebugLaunches implements LastRun {
  private readonly sessions = new Map<string, DebugSession>();

  constructor(readonly isRunning: () => boolean) {}

  get name(): string {
    return [...this.sessions.values()].map(({ configuration }) => configuration.name).join(", ");
  }

  add(session: DebugSession): void {
    this.sessions.set(`${session.workspaceFolder?.uri} ${session.configuration.name}`, session);
  }

  async start(): Promise<void> {
    await Promise.all(
      [...this.sessions.values()].map((session) =>
        debug.startDebugging(session.workspaceFolder, chooseConfiguration(session), {
          noDebug: session.configuration.noDebug,
        }),
      ),
    );
  }
}

/** What F5 would start, which VS Code remembers over a reload; undefined if that is no marked launch. */
export function findSelectedLaunch(): LastRun | undefined {
  const hasLaunch = workspace.workspaceFolders?.some((folder) =>
    listConfigurations(folder).some(({ request }) => request === "launch"),
  );
  if (!hasLaunch || settings.markOnDebug().length === 0) return undefined;
  return {
    isRunning: () => debug.activeDebugSession !== undefined,
    start: async () => void (await commands.executeCommand("workbench.action.debug.start")),
  };
}

const listConfigurations = (folder: WorkspaceFolder | undefined): readonly DebugConfiguration[] =>
  workspace.getConfiguration("launch", folder).get<readonly DebugConfiguration[]>("configurations") ?? [];

/** Variables of the active editor, which is now the Changes panel. */
const EDITOR_VARIABLE = /\$\{(?:file|relativeFile|lineNumber|columnNumber|selectedText)/;

/** Prefers the entry of launch.json, which the user may have corrected since. */
function chooseConfiguration({ workspaceFolder, configuration }: DebugSession): DebugConfiguration {
  const written = listConfigurations(workspaceFolder).find(({ name }) => name === configuration.name);
  return written && !EDITOR_VARIABLE.test(JSON.stringify(written)) ? written : configuration;
}

import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";

export type Settings = Readonly<Record<string, unknown>>;

/**
 * Settings without welcome pages, questions and network access. None may have a value that VS Code migrates, such as
 * `extensions.autoUpdate: false`: it would rewrite the file some seconds after its start, while a test may be reading it.
 */
export const QUIET: Settings = {
  "chat.commandCenter.enabled": false,
  "chat.disableAIFeatures": true,
  "extensions.autoCheckUpdates": false,
  "extensions.ignoreRecommendations": true,
  // In a browser the default is on, unlike on the desktop.
  "files.autoSave": "off",
  "git.openRepositoryInParentFolders": "never",
  "json.schemaDownload.enable": false,
  "npm.fetchOnlinePackageInfo": false,
  // Otherwise VS Code shows a notification for each port on which a server starts to listen.
  "remote.autoForwardPorts": false,
  "security.workspace.trust.enabled": false,
  "telemetry.telemetryLevel": "off",
  "typescript.disableAutomaticTypeAcquisition": true,
  "update.mode": "none",
  "workbench.enableExperiments": false,
  "workbench.secondarySideBar.defaultVisibility": "hidden",
  "workbench.settings.enableNaturalLanguageSearch": false,
  "workbench.startupEditor": "none",
  "workbench.tips.enabled": false,
};

/** The path of the user's settings.json, the same in desktop VS Code and code-server. */
export function settingsFile(userData: string): string {
  return join(userData, "User", "settings.json");
}

/** Writes the user's settings. Existing values stay, since with `npm start` the user may have changed them. */
export function writeSettings(userData: string, settings: Settings): void {
  const file = settingsFile(userData);
  let present: Settings = {};
  if (existsSync(file)) {
    try {
      present = JSON.parse(readFileSync(file, "utf8")) as Settings;
    } catch {
      return; // Do not change a file with comments.
    }
  }
  writeSettingsFile(file, { ...QUIET, ...settings, ...present });
}

/** Writes the remote machine's settings, as a dev container does with its `customizations.vscode.settings`. */
export function writeMachineSettings(userData: string, settings: Settings): void {
  writeSettingsFile(join(userData, "Machine", "settings.json"), settings);
}

export function writeSettingsFile(file: string, settings: Settings): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, `${JSON.stringify(settings, undefined, 2)}\n`);
}

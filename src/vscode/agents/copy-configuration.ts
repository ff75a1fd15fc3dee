import { type ExtensionContext, l10n } from "vscode";
import { formatClaudeCommand, formatCodexTable, formatJsonEntry } from "../../agents/bridge/launcher";
import { pickOne } from "../command-kit/command";
import { copy } from "../notifications";
import { updateLauncher } from "./window-server";

/** Copies the MCP server's entry for a client that keeps its own configuration. It contains no secret. */
export async function copyConfiguration(context: ExtensionContext): Promise<void> {
  const clients = [
    { label: "Claude Code", description: l10n.t("a command to run in your project"), format: formatClaudeCommand },
    { label: "Codex", description: "~/.codex/config.toml", format: formatCodexTable },
    { label: "JSON", description: l10n.t(".mcp.json and most other clients"), format: formatJsonEntry },
  ];
  const client = await pickOne(clients, { placeHolder: l10n.t("Select your agent's client") });
  if (client) await copy(client.format(await updateLauncher(context)), l10n.t("The MCP configuration was copied."));
}

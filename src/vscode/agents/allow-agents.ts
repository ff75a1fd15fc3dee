import { commands, l10n, window, workspace } from "vscode";
import { buildAgentsQuestion } from "../../connections/consent";
import type { Profile } from "../../connections/profile";
import { type AgentAccess, PROFILE_FIELDS } from "../../connections/profile-fields";
import type { Consent } from "../../observer/consent";
import { pickOne } from "../command-kit/command";
import { escapeMarkup } from "../escape-markup";
import { localize } from "../localize";
import { confirm, confirmDone, inform } from "../notifications";
import { readRawProfile, saveProfile } from "../profiles/profile-settings";
import { SECTION } from "../settings";

/** “Allow Agents…” sets a profile's `agents`, changes its masked fields, or removes it. */
export async function allowAgents(profile: Profile, consent: Consent): Promise<void> {
  const title = l10n.t("Coding agents in “{0}”", escapeMarkup(profile.name));
  if (profile.agents) {
    const stop = { label: l10n.t("Stop Allowing Agents") };
    const change = {
      label: l10n.t("Change Masked Fields…"),
      description: escapeMarkup(profile.agents.mask.join(", ")),
    };
    const chosen = await pickOne([change, stop], { title });
    if (!chosen) return;
    if (chosen === stop) {
      await saveAgents(profile, undefined);
      return confirmDone(l10n.t("Agents can no longer read “{0}”.", profile.name));
    }
  }
  const mask = await askMask(profile, title);
  if (!mask) return;
  const agents = { ...profile.agents, mask };
  const allowed = { ...profile, agents };
  const { question, detail } = buildAgentsQuestion(allowed);
  if (!(await confirm(localize(question), detail.map(localize).join("\n"), l10n.t("Allow Agents")))) return;
  await consent.allowAgents(allowed);
  await saveAgents(profile, mask.length || agents.except?.length || agents.databases?.length ? agents : true);
  if (!profile.agents) void offerEntry(profile);
}

async function askMask({ agents }: Profile, title: string): Promise<string[] | undefined> {
  const split = (list: string) => [...new Set(list.split(/[,，]/).map((name) => name.trim()))].filter(Boolean);
  const typed = await window.showInputBox({
    title,
    prompt: l10n.t("Fields to mask, separated by commas (optional). Passwords, secrets and tokens are always masked."),
    placeHolder: "card, *.email",
    value: agents?.mask.join(", "),
    validateInput: (list) =>
      PROFILE_FIELDS.agents.check?.({ mask: split(list) }) && l10n.t("Each name needs a letter or a digit."),
    ignoreFocusOut: true,
  });
  return typed === undefined ? undefined : split(typed);
}

/** Reads the entry only now: the settings may have changed while a question was open. */
async function saveAgents(profile: Profile, agents: true | AgentAccess | undefined): Promise<void> {
  const raw = readRawProfile(profile);
  if (!raw) throw new Error(l10n.t("The profile “{0}” is no longer in the settings.", profile.name));
  const { agents: _previous, ...others } = raw;
  await saveProfile(agents ? { ...raw, agents } : others, profile.origin, String(raw.name));
}

async function offerEntry({ name }: Profile): Promise<void> {
  const message = workspace.isTrusted
    ? l10n.t(
        "Agents can now read “{0}”. Claude Code, Codex and other clients need an entry in their configuration.",
        name,
      )
    : l10n.t("Agents can read “{0}” once you trust this workspace.", name);
  if (await inform(message, l10n.t("Copy MCP Configuration…")))
    await commands.executeCommand(`${SECTION}.copyMcpConfiguration`);
}

import { l10n, type MessageItem, window } from "vscode";
import type { TroubleTarget, TroubleTopic } from "../../features/trouble/summary";
import type { FeatureLoader } from "../panels/feature-loader";
import { saveAllowTrace } from "../profiles/save-allow-trace";
import type { Services } from "../services";
import type { Command } from "./command";

/** A click on a row such as "Locks · 2 leaked" opens the panel at the culprit. */
export function troubleCommands({ observer }: Services, features: FeatureLoader): Record<string, Command> {
  return {
    async showTrouble(topic: TroubleTopic, target: TroubleTarget) {
      const consent = target.trace ? await askForTrace() : "once";
      if (!consent) return;
      if (consent === "always") await saveAllowTrace(observer, target.connection);
      const panels = await features.load();
      await panels[topic].showTrouble(target);
    },
  };
}

/** Asks before anything is read. It is a dialog, because a notification can vanish before it is answered. */
async function askForTrace(): Promise<"once" | "always" | undefined> {
  const detail = [
    l10n.t("On this server, reading a key marks it as recently used, which can change what a full cache evicts."),
    l10n.t(
      "“Check” reads while the panel is open. “Always Allow” also keeps the sidebar up to date, and lets searches and other tools read this connection's values without asking.",
    ),
  ].join("\n\n");
  const answer = await window.showInformationMessage<MessageItem & { consent?: "once" | "always" }>(
    l10n.t("Check for lag, locks and failed jobs?"),
    { modal: true, detail },
    { title: l10n.t("Check"), consent: "once" },
    { title: l10n.t("Always Allow"), consent: "always" },
    { title: l10n.t("Not Now"), isCloseAffordance: true },
  );
  return answer?.consent;
}

import { l10n, type MessageItem, window } from "vscode";
import type { TroubleTarget, TroubleTopic } from "../../features/trouble/summary";
import type { Command } from "../command-kit/command";
import { localize } from "../localize";
import type { FeatureLoader } from "../panels/feature-loader";
import { saveAllowTrace } from "../profiles/save-allow-trace";
import type { Services } from "../services";

/** A click on a row such as "Locks · 2 leaked" opens the panel of each connection that it counts, with the worst in front. */
export function troubleCommands({ observer }: Services, features: FeatureLoader): Record<string, Command> {
  return {
    async showTrouble(topic: TroubleTopic, target: TroubleTarget) {
      const consent = target.trace ? await askForTrace() : "once";
      if (!consent) return;
      if (consent === "always") await saveAllowTrace(observer, target.connection);
      else if (target.trace) (await observer.monitors()).trouble.allowTrace(target.connection);
      const panels = await features.load();
      for (const one of [target, ...(target.others ?? [])].toReversed()) await panels[topic].showTrouble(one);
    },
  };
}

/** Asks before anything is read. It is a dialog, because a notification can vanish before it is answered. */
async function askForTrace(): Promise<"once" | "always" | undefined> {
  const { TRACE_OF_CHECKS } = await import("../../features/trouble/summary");
  const detail = [TRACE_OF_CHECKS.trace, TRACE_OF_CHECKS.choices].map(localize).join("\n\n");
  const answer = await window.showInformationMessage<MessageItem & { consent?: "once" | "always" }>(
    l10n.t("Check for lag, locks and failed jobs?"),
    { modal: true, detail },
    { title: l10n.t("Check"), consent: "once" },
    { title: l10n.t("Always Allow"), consent: "always" },
    { title: l10n.t("Not Now"), isCloseAffordance: true },
  );
  return answer?.consent;
}

import { commands, l10n } from "vscode";
import { addressFromUriParts, containsAddress } from "../../../../../core/address";
import { lag as lagFeature } from "../../../../../features/features";
import type { LagService } from "../../../../../observer/monitors/lag-service";
import { copy } from "../../../../notifications";
import { saveAllowTrace } from "../../../../profiles/save-allow-trace";
import { SECTION, settings } from "../../../../settings";
import { toUri } from "../../../../uris";
import type { FeatureContext } from "../../../frame/context";
import { findEdit } from "../../../frame/place-offer";
import type { FieldsHost } from "../fields/fields-search";
import type { PageHost } from "./page-search";

export const createFieldsHost = ({ services: { observer }, report }: FeatureContext): FieldsHost => ({
  sessions: observer,
  listHidingRules: settings.hidden,
  saveAllowTrace: (place) => void saveAllowTrace(observer, place).catch(report),
  copy: (content) => copy(content, l10n.t("Copied")),
});

/** Connects pages to the editor's settings, edits and other panels. */
export function createPageHost(context: FeatureContext, lag: LagService, showRange: PageHost["showRange"]): PageHost {
  const { observer, profiles, documents, sentRecords } = context.services;
  return {
    ...createFieldsHost(context),
    lag,
    showRange,
    lagIntervalMs: () => settings.interval(lagFeature),
    mayPoll: ({ profile }) => settings.followsServer(profiles.byId(profile)?.production ?? false),
    isProduction: ({ profile }) => profiles.byId(profile)?.production ?? false,
    async runEdit(id, target, answers) {
      const edit = findEdit(observer, target, id);
      if (edit) await context.editor.run(edit, [target], answers);
    },
    async showLag(group) {
      await commands.executeCommand(`${SECTION}.${lagFeature.show}`, toUri(group));
    },
    onDidSend: (listener) => sentRecords.onDidChange(listener),
    onDidEdit(address, listener) {
      const listening = documents.onDidChangeFile((events) => {
        const changed = events.flatMap(({ uri }) => addressFromUriParts(uri) ?? []);
        // Deleting a topic changes the list that had it.
        if (changed.some((one) => containsAddress(address, one) || containsAddress(one, address))) listener();
      });
      return () => listening.dispose();
    },
  };
}

import { commands } from "vscode";
import { addressFromUriParts, containsAddress } from "../../../../../core/address";
import { lag as lagFeature } from "../../../../../features/features";
import type { LagService } from "../../../../../observer/monitors/lag-service";
import { saveAllowTrace } from "../../../../profiles/save-allow-trace";
import { SECTION, settings } from "../../../../settings";
import { toUri } from "../../../../uris";
import type { FeatureContext } from "../../../frame/context";
import { findEdit } from "../../../frame/place-offer";
import type { PageHost } from "./page-search";

/** Connects pages to the editor's settings, edits and other panels. */
export const createPageHost = (
  { services: { observer, profiles, documents, sentRecords }, editor, report }: FeatureContext,
  lag: LagService,
  showRange: PageHost["showRange"],
): PageHost => ({
  sessions: observer,
  lag,
  showRange,
  listHidingRules: settings.hidden,
  saveAllowTrace: (place) => void saveAllowTrace(observer, place).catch(report),
  lagIntervalMs: () => settings.interval(lagFeature),
  mayPoll: ({ profile }) => settings.followsServer(profiles.byId(profile)?.production ?? false),
  isProduction: ({ profile }) => profiles.byId(profile)?.production ?? false,
  async runEdit(id, target, answers) {
    const edit = findEdit(observer, target, id);
    if (edit) await editor.run(edit, [target], answers);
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
});

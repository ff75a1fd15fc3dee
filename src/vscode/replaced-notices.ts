import { type Disposable, l10n } from "vscode";
import type { Sessions } from "../observer/sessions";
import { connectionLabel } from "../systems/index";
import { inform } from "./notifications";

/** Says once that a server is a new cluster. A new topic is told only on its pages, since tests create topics all day. */
export function announceNewClusters(sessions: Sessions): Disposable {
  return {
    dispose: sessions.onServerEvent(({ kind, address }) => {
      const connection = sessions.connection(address);
      if (kind !== "replaced" || address.path.length > 0 || !connection) return;
      const name = `${connection.profile.name} › ${connectionLabel(connection)}`;
      void inform(l10n.t("{0} is a new cluster. Its rows, pages and history start afresh.", name));
    }),
  };
}

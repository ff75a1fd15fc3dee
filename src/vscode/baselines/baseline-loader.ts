import { type Disposable, type TextDocument, workspace } from "vscode";
import { report } from "../notifications";
import type { Services } from "../services";

export const isBaseline = ({ uri }: TextDocument): boolean => /\.baseline\.ya?ml$/.test(uri.path);

/** Loads the completion and the checks of baselines with the first such document. */
export function registerBaselines(services: Services): Disposable {
  let loading: Promise<Disposable | undefined> | undefined;
  const loadFor = (document: TextDocument) => {
    if (!isBaseline(document)) return;
    loading ??= import("./baseline-language")
      .then(({ startBaselineLanguage }) => startBaselineLanguage(isBaseline))
      .catch((error: unknown) => void report(error, services.log));
  };
  workspace.textDocuments.forEach(loadFor);
  const listener = workspace.onDidOpenTextDocument(loadFor);
  return {
    dispose() {
      listener.dispose();
      void loading?.then((language) => language?.dispose());
    },
  };
}

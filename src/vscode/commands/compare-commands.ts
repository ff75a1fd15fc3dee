// The three ways to a comparison. All of them end in the same page or diff.
import { commands, l10n, Uri } from "vscode";
import { text } from "../../core/text";
import { askPlace } from "../command-kit/ask-place";
import type { Command } from "../command-kit/command";
import { findActivePage } from "../command-kit/open-pages";
import { confirmDone, inform } from "../notifications";
import type { FeatureLoader } from "../panels/feature-loader";
import type { Services } from "../services";
import type { Row } from "../tree/rows";
import { toUri } from "../uris";
import { comparedUri } from "./document-commands";

export function compareCommands(services: Services, features: FeatureLoader): Record<string, Command> {
  let selected: Uri | undefined;
  return {
    selectForCompare: async (target?: Uri | Row) => {
      selected = comparedUri(target);
      await commands.executeCommand("setContext", "clusterObserver.compareFrom", selected !== undefined);
      if (selected) confirmDone(l10n.t("Selected for comparison: {0}", `${selected.authority}${selected.path}`));
    },
    compareWithSelected: async (target?: Uri | Row) => {
      const uri = comparedUri(target);
      if (uri && selected) await (await features.load()).compare.open(selected, uri);
      else await inform(l10n.t("Use “Select for Compare” on an item first."));
    },
    /** It starts from the given row, or else from the active page or document. With two uris, it asks nothing. */
    compare: async (target?: Uri | Row, other?: unknown) => {
      const { compare } = await features.load();
      if (target instanceof Uri && other instanceof Uri) return compare.open(target, other);
      const page = target ? undefined : findActivePage()?.getAddress();
      const known = page?.connection ? toUri(page) : comparedUri(target);
      const asked = known ? undefined : await askPlace(services.observer, text("Compare"));
      const first = known ?? (asked && toUri(asked));
      if (first) await compare.compareWith(first, selected);
    },
  };
}

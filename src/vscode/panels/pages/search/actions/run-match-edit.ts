import type { Address } from "../../../../../core/address";
import type { Edit } from "../../../../../core/contract/edit";
import { plural } from "../../../../../core/text";
import { ask } from "../../../../dialogs";
import { askAll } from "../../../../edits/ask-inputs";
import { formatTitle } from "../../../../edits/edit-action";
import { WindowAsker } from "../../../../edits/window-asker";
import { localize } from "../../../../localize";
import type { Action } from "../../../../notifications";
import type { FeatureHost } from "../../../frame/context";
import { type MatchEdits, NO_NAME_MATCHES } from "./edit-matches";

/** Runs an edit on all keys that have a text in their name. Its confirmation offers to include those that match by value. */
export async function runOnNameMatches(
  { editor, services }: FeatureHost,
  edit: Edit,
  place: Address,
  source: MatchEdits,
): Promise<void> {
  const inputs = await source.form(edit.id, [], new AbortController().signal);
  const asked = inputs.filter(({ isAdvanced }) => !isAdvanced);
  const answers = await askAll(asked, new WindowAsker(formatTitle(edit), services.documents));
  if (!answers) return;
  const offer = (): Action | undefined => {
    const { keys = 0, include } = source.leftOut ?? {};
    return (
      include && {
        title: localize(plural(keys, "Include 1 Key…", "Include {0} Keys…")),
        run: async () => void (await editor.runPlan(edit, place, (_, signal) => include(signal))),
      }
    );
  };
  try {
    await editor.runPlan(edit, place, (_, signal) => source.plan(edit.id, [], answers, signal), offer);
  } catch (error) {
    // There is no plan whose confirmation could have the offer.
    const [{ leftOut }, action] = [source, offer()];
    if (!leftOut?.isAll || !action) throw error;
    if (await ask({ question: NO_NAME_MATCHES, lines: [leftOut.text], buttons: [action.title] })) await action.run();
  }
}

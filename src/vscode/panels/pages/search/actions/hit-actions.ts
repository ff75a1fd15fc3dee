// Runs the actions of one hit, of the checked hits, and of all matches.
import { l10n, window, workspace } from "vscode";
import { chosenBy } from "../../../../../core/collections/group-by";
import type { SearchHit } from "../../../../../core/contract/search";
import { text } from "../../../../../core/text";
import { parseExpression } from "../../../../../features/search/expression";
import { hitId } from "../../../../../features/search/kept-hits";
import { localize } from "../../../../localize";
import { copy } from "../../../../notifications";
import { SECTION, settings } from "../../../../settings";
import { openRow, toUri } from "../../../../uris";
import type { FeatureContext } from "../../../frame/context";
import type { PlacesSnapshot } from "../reading/snapshot";
import { PUBLISH } from "../rows/hit-rows";
import { compare } from "./compare";
import { compileNameMatch, listMatchActions, openMatchEdits, toIdForAll } from "./match-actions";
import { openMatch } from "./open-match";
import { runOnNameMatches } from "./run-match-edit";
import { editAndResend, sendAgain, sendMatches } from "./send";

type HitAction = (context: FeatureContext, hit: SearchHit, snapshot: PlacesSnapshot) => unknown;

/** By their IDs. `listActions` says which of them a hit has. */
export const HIT_ACTIONS: ReadonlyMap<string, HitAction> = new Map<string, HitAction>([
  ["open", openHit],
  ["copyAddress", (_, { address }) => copy(toUri(address).toString(), localize(text("Address copied")))],
  ["compare", ({ services }, hit, { hits }) => compare(services.observer, hit, hits)],
  ["send", (context, hit) => sendAgain(context, { places: [hit.address] }, [hit])],
  ["editAndResend", (context, hit) => editAndResend(context, hit)],
  [PUBLISH.id, ({ editor }, { channel }) => channel && editor.run(PUBLISH, [channel])],
  ["hide", hide],
]);

/** A collection opens as it does from the tree, however it was found. Other documents open at their match. */
async function openHit(
  { services, reveal }: FeatureContext,
  hit: SearchHit,
  { wanted, unit }: PlacesSnapshot,
): Promise<void> {
  const { address, item, file } = hit;
  const node = await services.observer.find(address, new AbortController().signal);
  const opensWhole = (node?.collectionType && !item.isEntry) || (unit === "keys" && !wanted?.text);
  if (node && !node.readable) await reveal(address);
  else if (node && opensWhole) await openRow(node, { preview: false });
  else if (file?.row !== undefined) await services.wantedRows.show(toUri(address), file.row);
  else await openMatch(services.documents, hit, wanted);
}

/** Adds a rule to the settings, which the next search heeds. */
async function hide(): Promise<void> {
  const rules = settings.hidden();
  const rule = await window.showInputBox({
    title: l10n.t("Hide Similar Records"),
    prompt: l10n.t(
      "Records that match this expression are hidden in all searches. The rules are saved in your settings.",
    ),
    placeHolder: 'headers.synthetic = "true"',
    ignoreFocusOut: true,
  });
  if (!rule?.trim()) return;
  parseExpression(rule);
  await workspace.getConfiguration(SECTION).update("search.hide", [...rules, rule.trim()], true);
}

export async function actOnMatches(
  context: FeatureContext,
  pressed: string,
  rows: readonly string[],
  snapshot: PlacesSnapshot,
): Promise<void> {
  const { observer } = context.services;
  const action = listMatchActions(observer, snapshot).find(
    (one) => pressed === one.id || (one.all && pressed === toIdForAll(one)),
  );
  if (!action) return;
  const checked = pressed === action.id ? chosenBy(rows, action.hits, hitId) : undefined;
  if (!action.edit) return sendMatches(context, snapshot, checked);
  const [place] = snapshot.places;
  const source = openMatchEdits(observer, snapshot, action, checked);
  if (!place || !source) return;
  if (!checked && compileNameMatch(snapshot)) await runOnNameMatches(context, action.edit, place.address, source);
  else await context.editor.run(action.edit, [place.address], {}, source);
}

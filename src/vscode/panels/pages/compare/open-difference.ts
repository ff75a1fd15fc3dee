// Opens what is behind a difference: its rows, its item, or both sides in the diff editor.
import { commands, l10n, type Uri } from "vscode";
import { type Address, SCHEME } from "../../../../core/address";
import { nothingAt } from "../../../../core/failure";
import { formatSettings } from "../../../../features/compare/compare-settings";
import { awaitPair, type Difference, mapPair, type Pair, type SideName } from "../../../../features/compare/difference";
import type { Subject } from "../../../../observer/compare/subject";
import { isLocalAddress } from "../../../../observer/local-files/addresses";
import type { SearchChoices } from "../../../../webview/panel/protocol/search";
import { EVERYTHING } from "../../../../webview/panel/search/choices";
import { carryView } from "../../../documents/carried-views";
import { escapeMarkup } from "../../../escape-markup";
import { openRow, SHOW_DIRECTORY, SHOW_ROWS, TABLE_EDITOR, toUri } from "../../../uris";
import type { FeatureHost } from "../../frame/context";
import { comparable } from "./comparable";
import { type Places, toPlaceUri } from "./places";

export interface OpenContext extends FeatureHost {
  readonly places: Places;
  showSearch(address: Address, search: SearchChoices): void;
}

const formatUri = (uri: Uri): string => `${uri.authority}${uri.path}`;

/** Opens two documents in the diff editor. Two data files show only their schemas there. */
export async function showDiff({ services, reports }: FeatureHost, one: Uri, other: Uri): Promise<void> {
  const [left, right] = await comparable(services, reports, one, other);
  const title = `${formatUri(one)} ↔ ${formatUri(other)}`;
  const isSchema = left.path.endsWith(".schema") && left.scheme !== SCHEME;
  await commands.executeCommand("vscode.diff", left, right, isSchema ? l10n.t("{0} (schemas only)", title) : title);
}

export async function showSettings({ services, reports, places }: OpenContext, topics: Pair<Address>): Promise<void> {
  const { signal } = new AbortController();
  const { a, b } = await awaitPair(topics, async (topic) => {
    const [settings] = (await services.observer.readSettings(topic, signal)).places;
    if (!settings) throw nothingAt(topic);
    return reports.add(`${places.listParts(topic).join(" › ")}.properties`, formatSettings(settings));
  });
  const names = places.name(topics);
  await commands.executeCommand("vscode.diff", a, b, escapeMarkup(l10n.t("{0} ↔ {1} (settings)", names.a, names.b)));
}

/** Opens a diff if both sides have a document, and otherwise the side that has the rows in question. */
export function openDifference(context: OpenContext, subjects: Pair<Subject>, difference: Difference): Promise<void> {
  const { kind, a, b } = difference;
  if (kind === "setting" && a?.address && b?.address) return showSettings(context, { a: a.address, b: b.address });
  if (kind === "item" && a?.address && b?.address) return showDiff(context, toUri(a.address), toUri(b.address));
  const shares = mapPair({ a, b }, (side) => (typeof side?.value === "number" ? side.value : 0));
  const prefersA = !b || (a?.condition !== undefined && (b.condition === undefined || shares.a > shares.b));
  return openSide(context, subjects, difference, prefersA ? "a" : "b");
}

export async function openSide(
  { services, showSearch }: OpenContext,
  subjects: Pair<Subject>,
  difference: Difference,
  side: SideName,
): Promise<void> {
  const { kind, node, address: place } = subjects[side];
  const { address = place, condition } = difference[side] ?? {};
  const conditions = condition === undefined ? [] : [condition];
  if (kind === "keys" && difference.kind === "item") {
    const key = await services.observer.find(address, new AbortController().signal);
    if (!key) throw nothingAt(address);
    return openRow(key);
  }
  if (kind !== "files") return showSearch(address, { ...EVERYTHING, conditions });
  const uri = toPlaceUri(address);
  carryView({ filter: { text: "", conditions } }, uri);
  if (node?.expandable && !isLocalAddress(address)) await commands.executeCommand(SHOW_DIRECTORY, uri, SHOW_ROWS);
  else await commands.executeCommand("vscode.openWith", uri, TABLE_EDITOR, { preview: false });
}

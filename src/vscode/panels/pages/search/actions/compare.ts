import { commands, l10n, type QuickPickItem, window } from "vscode";
import { type Address, shownPath } from "../../../../../core/address";
import { shown } from "../../../../../core/bytes";
import type { SearchHit } from "../../../../../core/contract/search";
import { compileFilter } from "../../../../../features/search/filter";
import type { Sessions } from "../../../../../observer/sessions";
import { escapeMarkup } from "../../../../escape-markup";
import { inform, withProgress } from "../../../../notifications";
import { SECTION } from "../../../../settings";
import { toUri } from "../../../../uris";

/** others that are offered */
const MAX_OTHERS = 1_000;

interface Other extends QuickPickItem {
  /** absent: the record before it with the same key, or another place */
  readonly hit?: SearchHit;
}

/** Opens the difference between a hit and another one, or the previous value of the same key. */
export async function compare(sessions: Sessions, hit: SearchHit, hits: readonly SearchHit[]): Promise<void> {
  const previous = { label: `$(history) ${l10n.t("Previous value of this key")}` };
  const elsewhere = { label: `$(search) ${l10n.t("Another Place…")}` };
  const others = hits.filter((other) => other !== hit).slice(0, MAX_OTHERS);
  const isKeyed = hit.item.key !== null && hit.item.facts.has("offset");
  const items: Other[] = [
    ...(isKeyed ? [previous] : []),
    elsewhere,
    ...others.map((other) => ({
      label: escapeMarkup(formatName(other.address)),
      description: escapeMarkup(shown(other.item.key ?? new Uint8Array())),
      detail: escapeMarkup(other.found),
      hit: other,
    })),
  ];
  const title = l10n.t("Compare {0} with…", formatName(hit.address));
  const chosen = await window.showQuickPick(items, {
    title,
    matchOnDescription: true,
    matchOnDetail: true,
    ignoreFocusOut: true,
  });
  if (!chosen) return;
  if (chosen === elsewhere) return commands.executeCommand(`${SECTION}.compare`, toUri(hit.address));
  const other = chosen.hit ?? (await previousValue(sessions, hit));
  if (!other) return void (await inform(l10n.t("There is no earlier record with this key in its partition.")));
  const diff = `${formatName(other.address)} ↔ ${formatName(hit.address)}`;
  await commands.executeCommand("vscode.diff", toUri(other.address), toUri(hit.address), diff);
}

/** `orders/2/1042` */
const formatName = ({ path }: Address): string => shownPath(path.slice(1));

async function previousValue(sessions: Sessions, { address, item }: SearchHit): Promise<SearchHit | undefined> {
  const partition = { ...address, path: address.path.slice(0, -1) };
  const filter = compileFilter({ key: item.key ?? undefined });
  const to = { offset: BigInt(String(item.facts.get("offset"))) };
  return withProgress(l10n.t("Looking for the previous value…"), async (signal) => {
    for (let cursor: string | undefined; ;) {
      const step = await sessions.searchStep(partition, { filter, to, limit: 1, cursor }, signal);
      if (step.hits[0] || step.state !== "searching") return step.hits[0];
      cursor = step.cursor;
    }
  });
}

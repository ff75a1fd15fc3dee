// Draws badges as file decorations, which VS Code removes without a repaint of their rows.
import { Disposable, EventEmitter, FileDecoration, l10n, ThemeIcon, type TreeItem, Uri, window } from "vscode";
import type { Badge, Badges } from "./badges";

/** The scheme of the rows' URIs. It differs from that of documents, whose tabs would otherwise get the badge too. */
const SCHEME = "cluster-row";

/** Builds the URI of a row. Its ID is in hex, since VS Code may ignore the case of paths. */
const toRowUri = (id: string): Uri => Uri.from({ scheme: SCHEME, path: `/${Buffer.from(id).toString("hex")}` });

export function registerBadges(badges: Badges): Disposable {
  const changed = new EventEmitter<Uri[] | undefined>();
  const decorations: Record<Badge, FileDecoration> = {
    added: new FileDecoration("+", l10n.t("Added")),
    changed: new FileDecoration("•", l10n.t("Changed")),
  };
  return Disposable.from(
    changed,
    badges,
    // Of a list of more than 250, VS Code would update only a sample.
    { dispose: badges.onDidChange((ids) => changed.fire(ids.length > 250 ? undefined : ids.map(toRowUri))) },
    window.registerFileDecorationProvider({
      onDidChangeFileDecorations: changed.event,
      provideFileDecoration: ({ scheme, path }) => {
        const badge = scheme === SCHEME ? badges.get(Buffer.from(path.slice(1), "hex").toString()) : undefined;
        return badge && decorations[badge];
      },
    }),
  );
}

export function addBadge(item: TreeItem, id: string): void {
  item.resourceUri = toRowUri(id);
  // With a resource, these two would come from the theme of file icons, which may have none.
  const icon = item.iconPath;
  if (icon instanceof ThemeIcon && ["file", "folder"].includes(icon.id))
    item.iconPath = new ThemeIcon(`symbol-${icon.id}`, icon.color);
}

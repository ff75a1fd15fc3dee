import { posix } from "node:path";
import { l10n, Range, type Uri, ViewColumn, window, workspace } from "vscode";
import { getOrCreate } from "../../../core/group-by";
import { findCodeFrames, matchFiles } from "../../../features/lag/code-frames";
import type { CodeLink } from "./job-browser";

const MAX_NAMES = 50;
const MAX_FILES = 2_000;
const EXCLUDED = "**/{node_modules,site-packages,.git}/**";

/** Links the frames of a traceback to files of the workspace. A stored path is only compared, and never opened. */
export async function linkWorkspaceCode(traceback: string): Promise<readonly CodeLink[]> {
  const frames = findCodeFrames(traceback);
  const names = new Set(frames.map(({ path }) => posix.basename(path).replace(/[*[\]{},!]/g, "?")));
  if (!names.size) return [];
  const uris = await workspace.findFiles(`**/{${[...names].slice(-MAX_NAMES).join(",")}}`, EXCLUDED, MAX_FILES);
  const files = uris.map((uri) => ({ uri, path: uri.path, relative: workspace.asRelativePath(uri, false) }));
  const byPath = new Map<string, readonly Uri[]>();
  return frames.flatMap(({ from, to, path, line }) => {
    const matches = getOrCreate(byPath, path, () => matchFiles(path, files).map(({ uri }) => uri));
    return matches.length ? [{ from, to, open: () => openLine(matches, line) }] : [];
  });
}

async function openLine(uris: readonly Uri[], line: number): Promise<void> {
  const items = uris.map((uri) => ({ label: workspace.asRelativePath(uri), uri }));
  const placeHolder = l10n.t("Select the file that the worker runs");
  const chosen = items.length > 1 ? await window.showQuickPick(items, { placeHolder, ignoreFocusOut: true }) : items[0];
  const index = Math.max(0, line - 1);
  const options = { selection: new Range(index, 0, index, 0), viewColumn: ViewColumn.Beside };
  if (chosen) await window.showTextDocument(chosen.uri, options);
}

import { posix } from "node:path";
import { l10n, Range, type Uri, ViewColumn, window, workspace } from "vscode";
import { BoundedMap } from "../../../../core/collections/bounded-map";
import { getOrCreate } from "../../../../core/collections/group-by";
import { Listeners } from "../../../../core/collections/listeners";
import { findCodeFrames, matchFiles } from "../../../../features/jobs/code-frames";

const MAX_NAMES = 50;
const MAX_FILES = 2_000;
const EXCLUDED = "**/{node_modules,site-packages,.git}/**";
const MAX_TRACES = 20;

/** A range of a traceback that names a file of the workspace. */
interface CodeLink {
  readonly from: number;
  readonly to: number;
  open(): Promise<void>;
}

/** The links of the tracebacks that were shown last. Finding files takes a moment, for which details do not wait. */
export class WorkspaceLinks {
  private readonly known = new BoundedMap<string, readonly CodeLink[]>(MAX_TRACES);
  private readonly listeners = new Listeners();
  readonly onDidChange = this.listeners.add;

  constructor(private readonly report: (error: unknown) => void) {}

  /** Returns what is known, and starts the search for a new traceback. */
  get(traceback: string): readonly CodeLink[] {
    const known = this.known.get(traceback);
    if (known) return known;
    this.known.set(traceback, []);
    linkWorkspaceCode(traceback).then((links) => {
      this.known.set(traceback, links);
      if (links.length) this.listeners.fire();
    }, this.report);
    return [];
  }
}

/** Links the frames of a traceback to files of the workspace. A stored path is only compared, and never opened. */
async function linkWorkspaceCode(traceback: string): Promise<readonly CodeLink[]> {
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

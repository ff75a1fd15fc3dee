// A checkpoint has no contents. So a restore moves what is new to the trash, fetches from there what is missing, and
// only lists all else.

import { type Address, child } from "../../../core/address";
import { shown } from "../../../core/bytes";
import { getOrCreate } from "../../../core/collections/group-by";
import type { RestoreInput } from "../../../core/contract/restore";
import { toWarnings } from "../../../core/edits/edit-plan";
import { Differences, type RestoreAction, type RestoreGroup } from "../../../core/edits/restore-groups";
import { orUnknown } from "../../../core/failure";
import { joinSentences, type Text, text } from "../../../core/text";
import { abbreviateNames } from "../../../core/wording/abbreviate-names";
import { quantity } from "../../../core/wording/quantity";
import { invalid, type RestoreDraft } from "../../kit/edits";
import { identifyCluster } from "../client/identity";
import { joinPath, type Path, showPath, splitPath } from "../client/path";
import { type HdfsEditContext, readContentSummary, statusAt } from "../edits/changes";
import { tableRemovalEffects } from "../edits/dependents";
import { predictBrokenWriters } from "../edits/open-files";
import { keptWords, readTrashSettings } from "../edits/trash";
import { type Absence, compareListings, type KeptReason, type ListingVisitor, listParents } from "./compare-listings";
import type { ListedEntry } from "./lines";
import { type Fetch, moveFiles } from "./restore-moves";
import { warnOfRefusedMoves } from "./restore-permission";
import { TrashSearch } from "./trash-search";

const MAX_EXAMPLES = 3;
/** The directories from the trash that are counted, with a request each. */
const MAX_COUNTED_DIRECTORIES = 20;

/** For each reason: the detail of an entry, and the warning about all. */
const KEPT: Readonly<Record<KeptReason, readonly [Text, (amount: Text, examples: string) => Text]>> = {
  changed: [
    text("content or attributes changed"),
    (...args) => text("Cannot take back changes to the content or attributes of {0}: {1}", ...args),
  ],
  missing: [
    text("neither at its path nor in the trash"),
    (...args) => text("Cannot bring back what is no longer found at its path ({0}): {1}", ...args),
  ],
  moved: [
    text("older than the checkpoint"),
    (...args) => text("Keeps what has a new path but is older than the checkpoint ({0}): {1}", ...args),
  ],
  unproven: [
    text("may be new"),
    (...args) => text("Keeps {0} that may be new, because a listing is incomplete: {1}", ...args),
  ],
};

export const identifyServer = ({ client, call }: HdfsEditContext): Promise<string | undefined> =>
  identifyCluster(client, call);

export async function draftRestore(
  context: HdfsEditContext,
  input: RestoreInput,
): Promise<RestoreDraft<HdfsEditContext>> {
  const [place] = input.places;
  if (!place) throw invalid(text("No file was selected."));
  const top = { ...place, path: [] };
  const found = new FileDifferences(top, input);
  const compared = await compareListings(input, found, context.signal);
  const additions = compared.additions.filter(({ entry }) => !found.findGroup(entry).isLeftOut);
  const { fetches, warnings } = await planFetches(context, compared.absences, found);
  const trashed = additions.map(({ entry }) => splitPath(entry.path));
  const leaving = [...additions.map(({ entry }) => entry), ...fetches.flatMap(({ successor }) => successor ?? [])];
  const writers = await predictBrokenWriters(
    context,
    leaving.map(({ path, type }) => ({ path: splitPath(path), status: { type } })),
  );
  return {
    differences: found.differences,
    sideLosses: writers.sideLosses,
    warnings: [
      ...toWarnings("warning", [
        ...(await warnOfRefusedMoves(context, trashed)),
        ...found.describeKept(),
        ...warnings,
        ...writers.warnings,
        ...(await tableRemovalEffects(context, trashed)),
      ]),
      ...toWarnings("note", [
        additions.length > 0 &&
          joinSentences(text("What is new goes to the trash."), keptWords(await readTrashSettings(context))),
      ]),
    ],
    run: (now, progress, _copy, accepted) => moveFiles(now, top, { additions, fetches }, progress, accepted),
  };
}

/** A directory that comes back from the trash brings its content along, except for what was deleted before it. */
async function planFetches(
  context: HdfsEditContext,
  absences: readonly Absence[],
  found: FileDifferences,
): Promise<{ readonly fetches: readonly Fetch[]; readonly warnings: readonly Text[] }> {
  const search = new TrashSearch(context);
  const fetches = new Map<string, Fetch>();
  /** For each fetch, the number of saved entries that come back with it. */
  const sizes = new Map<Fetch, number>();
  for (const absence of absences) {
    const { entry, successor } = absence;
    const parents = listParents(entry.path).flatMap((path) => fetches.get(path) ?? []);
    const [parent] = parents;
    const from = await search.find(entry);
    const movesWith = parents.at(-1)?.entry;
    if (!from && !parent) found.onKept(entry, successor ? "changed" : "missing");
    else found.add(entry, successor ? "replace" : "add", text("from the trash"), movesWith);
    if (from && (!parent || (await isApart(context, entry, from, parent))))
      fetches.set(entry.path, { ...absence, from, movesWith });
    else if (from && parent) sizes.set(parent, (sizes.get(parent) ?? 0) + 1);
  }
  const chosen = [...fetches.values()].filter(({ entry, movesWith }) => !found.findGroup(movesWith ?? entry).isLeftOut);
  const grown: string[] = [];
  for (const fetch of chosen.filter(({ entry }) => entry.type === "directory").slice(0, MAX_COUNTED_DIRECTORIES)) {
    const content = await readContentSummary(context, fetch.from).catch(orUnknown);
    if (content && content.files + content.directories - 1n > (sizes.get(fetch) ?? 0))
      grown.push(shown(fetch.entry.path));
  }
  const warning = text(
    "Comes back from the trash with entries that the checkpoint does not have: {0}",
    abbreviateNames(grown),
  );
  return { fetches: chosen, warnings: grown.length ? [warning] : [] };
}

/** Whether an entry lies elsewhere in the trash than its directory, in which its place is free. */
async function isApart(context: HdfsEditContext, entry: ListedEntry, from: Path, parent: Fetch): Promise<boolean> {
  const inside = [...parent.from, ...splitPath(entry.path).slice(splitPath(parent.entry.path).length)];
  return joinPath(inside) !== joinPath(from) && !(await statusAt(context, inside).catch(orUnknown));
}

/** Sorts entries into groups, which are directories. */
class FileDifferences implements ListingVisitor {
  readonly differences = new Differences();
  private readonly kept = new Map<KeptReason, { count: number; readonly examples: string[] }>();

  constructor(
    private readonly top: Address,
    private readonly input: RestoreInput,
  ) {}

  readonly isLeftOut = (entry: ListedEntry): boolean =>
    this.input.groups.findExcluded(this.locate(entry)) !== undefined && this.findGroup(entry).isLeftOut;

  readonly onNew = (entry: ListedEntry, moved: ListedEntry): void => void this.add(entry, "trash", undefined, moved);

  readonly onKept = (entry: ListedEntry, reason: KeptReason): void => {
    if (!this.add(entry, "keep", KEPT[reason][0])) return;
    const sample = getOrCreate(this.kept, reason, () => ({ count: 0, examples: [] }));
    if (sample.count++ <= MAX_EXAMPLES) sample.examples.push(sample.count > MAX_EXAMPLES ? "…" : shown(entry.path));
  };

  /** @param moved the entry itself, or the directory that it moves with */
  add(entry: ListedEntry, action: RestoreAction, detail: Text | undefined, moved = entry): boolean {
    const noun = entry.type === "directory" ? "directories" : "files";
    return this.differences.add(this.findGroup(moved), action, noun, () => ({ name: shown(entry.path), detail }));
  }

  findGroup(entry: ListedEntry): RestoreGroup {
    const path = splitPath(entry.path);
    const directory = entry.type === "directory" ? path : path.slice(0, -1);
    return this.input.groups.find("", showPath(directory), () => this.locate(entry));
  }

  describeKept(): readonly Text[] {
    return [...this.kept].map(([reason, { count, examples }]) =>
      KEPT[reason][1](quantity(count, "entries"), examples.join(", ")),
    );
  }

  private locate({ path }: ListedEntry): readonly Address[] {
    return [child(this.top, ...splitPath(path))];
  }
}

// A checkpoint has no contents. So a restore moves what is new to the trash, fetches from there what is missing, and
// only lists all else.

import { type Address, child } from "../../../core/address";
import { shown } from "../../../core/bytes";
import { getOrCreate } from "../../../core/collections/group-by";
import type { RestoreInput } from "../../../core/contract/restore";
import { toWarnings } from "../../../core/edits/edit-plan";
import { Differences, type RestoreAction, type RestoreGroup } from "../../../core/edits/restore-groups";
import { joinSentences, type Text, text } from "../../../core/text";
import { quantity } from "../../../core/wording/quantity";
import { invalid, type RestoreDraft } from "../../kit/edits";
import { showPath, splitPath } from "../client/path";
import type { HdfsEditContext } from "../edits/changes";
import { keptWords } from "../edits/delete";
import { tableRemovalEffects } from "../edits/dependents";
import { readTrashSettings } from "../edits/trash";
import { type Absence, compareListings, type KeptReason, type ListingVisitor, listParents } from "./compare-listings";
import type { ListedEntry } from "./lines";
import { type Fetch, moveFiles } from "./restore-moves";
import { warnOfRefusedMoves } from "./restore-permission";
import { TrashSearch } from "./trash-search";

const MAX_EXAMPLES = 3;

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

/** A block pool belongs to one namespace, and gets a new ID when that is formatted. */
export const identifyServer = ({ client, call }: HdfsEditContext): Promise<string | undefined> =>
  client.nameNodeInfo("BlockPoolId", call());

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
  const fetches = await planFetches(context, compared.absences, found);
  const trashed = additions.map(({ entry }) => splitPath(entry.path));
  return {
    differences: found.differences,
    warnings: [
      ...toWarnings("warning", [
        ...(await warnOfRefusedMoves(context, trashed)),
        ...found.describeKept(),
        ...(await tableRemovalEffects(context, trashed)),
      ]),
      ...toWarnings("note", [
        additions.length > 0 &&
          joinSentences(text("What is new goes to the trash."), keptWords(await readTrashSettings(context))),
      ]),
    ],
    run: (now, progress) => moveFiles(now, top, { additions, fetches }, progress),
  };
}

/** A directory that comes back from the trash brings its content along. */
async function planFetches(
  context: HdfsEditContext,
  absences: readonly Absence[],
  found: FileDifferences,
): Promise<readonly Fetch[]> {
  const search = new TrashSearch(context);
  const fetches = new Map<string, Fetch>();
  for (const absence of absences) {
    const { entry, successor } = absence;
    const [parent] = listParents(entry.path).flatMap((path) => fetches.get(path) ?? []);
    const from = parent?.from ?? (await search.find(entry));
    if (!from) found.onKept(entry, successor ? "changed" : "missing");
    else found.add(entry, successor ? "replace" : "add", text("from the trash"), parent?.entry);
    if (from && !parent) fetches.set(entry.path, { ...absence, from });
  }
  return [...fetches.values()].filter(({ entry }) => !found.findGroup(entry).isLeftOut);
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

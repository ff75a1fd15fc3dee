import { clip } from "../../core/bytes";
import type { RestoreWarning } from "../../core/contract/restore";
import { abbreviate, formatAmount, MAX_NAME_LENGTH, MAX_NAMES, nameItems } from "../../core/edits/difference-words";
import { toWarnings } from "../../core/edits/edit-plan";
import { type Difference, type RestoreAction, type RestoreGroup, sumCounts } from "../../core/edits/restore-groups";
import { count, joinSentences, type Text, text, time, verbatim } from "../../core/text";
import { formatPlaces } from "../../core/wording/place-names";
import type { Checkpoint, CheckpointContent } from "../../observer/edits/checkpoints/checkpoint";
import type { PlannedRestore } from "../../observer/edits/checkpoints/plan-restore";
import { type LocatedDifference, listDifferences } from "../../observer/edits/checkpoints/plan-restore";

/** The most lines that a confirmation has below its question. The whole plan opens as a table. */
const MAX_LINES = 7;
const LEVELS: readonly RestoreWarning["level"][] = ["loss", "warning", "note"];

/** Says what a checkpoint lacks, and what follows from that. */
export const describeGaps = ({ parts, omitted }: CheckpointContent): readonly Text[] => [
  ...omitted.map(({ places, why }) =>
    why === undefined
      ? text("{0} will not be restored: this system has no checkpoints.", formatPlaces(places))
      : text("{0} will not be restored, since it could not be saved. {1}", formatPlaces(places), why),
  ),
  ...parts.flatMap(({ places, gaps: [gap] }) =>
    gap === undefined
      ? []
      : text("{0} was saved only in part, so a restore deletes nothing there. {1}", formatPlaces(places), gap),
  ),
];

export const formatQuestion = ({ isUndo, savedAt }: Checkpoint): Text =>
  isUndo ? text("Undo the restore of {0}?", time(savedAt)) : text("Restore the checkpoint of {0}?", time(savedAt));

/**
 * Lists the warnings of a restore, the most serious first.
 * @param own Further warnings of the caller.
 */
export function listWarnings({ checkpoint, parts }: PlannedRestore, own: readonly Text[]): readonly RestoreWarning[] {
  const unread = parts.flatMap(({ part, gaps: [gap] }) =>
    gap === undefined ? [] : text("What cannot be read now in {0} stays as it is. {1}", formatPlaces(part.places), gap),
  );
  return [
    ...toWarnings(
      "loss",
      parts.flatMap(({ sideLosses = [] }) => sideLosses.map(({ what }) => what)),
    ),
    ...toWarnings("warning", [...own, ...describeGaps(checkpoint), ...unread]),
    ...parts.flatMap(({ warnings }) => warnings),
    ...toWarnings("note", [text("The undo copy lacks what is written during the restore. Stop your program first.")]),
  ].sort((one, other) => LEVELS.indexOf(one.level) - LEVELS.indexOf(other.level));
}

/** The two paragraphs of the confirmation: what is deleted, written and left out; then the first warnings. */
export function describeRestore(
  planned: PlannedRestore,
  own: readonly Text[] = [],
): Record<"lines" | "footer", readonly Text[]> {
  const differences = listDifferences(planned);
  const effects = describeEffects(differences);
  const writes = differences.some(({ group, action }) => !group.isLeftOut && action !== "keep");
  const warnings = listWarnings(planned, own).filter(({ level }) => level !== "note");
  const room = MAX_LINES - effects.length - 1;
  const shown = warnings.length > room ? warnings.slice(0, room - 1) : warnings;
  const profiles = [...new Set(planned.parts.map(({ part }) => part.places[0].profile))];
  const hidden = warnings.slice(shown.length);
  const footer = [
    ...shown.map((warning) => warning.text),
    ...(hidden.length ? [describeHidden(hidden)] : []),
    ...(writes ? [text("Saves an undo copy, then reverts everybody's writes in {0}.", profiles.join(", "))] : []),
  ];
  return { lines: effects, footer };
}

const describeHidden = (hidden: readonly RestoreWarning[]): Text =>
  hidden.some(({ level }) => level === "loss")
    ? text("“Show Plan” has {0} more warnings, also of what an undo cannot bring back.", count(hidden.length))
    : text("“Show Plan” has {0} more warnings.", count(hidden.length));

/** Says what a restore deletes, writes and leaves out, in at most four lines. */
function describeEffects(all: readonly LocatedDifference[]): readonly Text[] {
  const included = all.filter(({ group }) => !group.isLeftOut);
  const say = (
    action: RestoreAction,
    sentence: (what: Text) => Text,
    format: typeof formatLocated = formatAmount,
  ): readonly Text[] => {
    const own = included.filter((one) => one.action === action);
    return own.length ? [sentence(format(own))] : [];
  };
  const leftOut = all.filter(({ group }) => group.isLeftOut);
  const lines = [
    [
      ...say("delete", (what) => text("Deletes {0}.", what), formatLocated),
      ...say("trash", (what) => text("Moves {0} to the trash.", what), formatLocated),
    ],
    [
      ...say("replace", (what) => text("Replaces {0}.", what), formatReplaced),
      ...say("add", (what) => text("Brings back {0}.", what), formatWrites),
      ...say("move", (what) => text("Moves {0}.", what), formatLocated),
    ],
    say("expire", (what) => text("Winds back the TTL of {0}, whose values stay.", what)),
  ].flatMap((sentences) => (sentences.length ? sentences.reduce(joinSentences) : []));
  return [
    ...(lines.length ? lines : [text("Nothing is changed.")]),
    ...(leftOut.length ? [text("Leaves out {0}.", formatLocated(leftOut))] : []),
  ];
}

export const nameGroup = ({ name }: RestoreGroup): Text => (name ? verbatim(name) : text("other names"));

/**
 * Formats amounts with their places and groups, the largest first:
 * `321 keys in redis db3 (trip:*, rider:*), 49 keys in redis db0 (otp:*)`. Keys without a prefix are named.
 */
function formatLocated(differences: readonly LocatedDifference[]): Text {
  const places = sortBySize(Map.groupBy(differences, ({ place }) => place)).map(([place, own]) => {
    const names = sortBySize(Map.groupBy(own, ({ group }) => group)).flatMap(([group, members]) =>
      group.name ? verbatim(clip(group.name, MAX_NAME_LENGTH)) : nameItems(members),
    );
    const unnamed = own.filter(({ group }) => !group.name);
    const rest = sumCounts(unnamed) - unnamed.flatMap(({ items }) => items).length;
    return text("{0} in {1} ({2})", formatAmount(own), place, abbreviate(names, names.length + rest));
  });
  return abbreviate(places, places.length, 2 * MAX_NAMES);
}

/** Formats an amount as `15 keys`, or as `15 keys in redis db0` if the place is not obvious. */
function formatWrites(differences: readonly LocatedDifference[]): Text {
  if (!differences.some(({ isAnywhere }) => isAnywhere)) return formatAmount(differences);
  const places = sortBySize(Map.groupBy(differences, ({ place }) => place));
  return abbreviate(places.map(([place, own]) => text("{0} in {1}", formatAmount(own), place)));
}

/**
 * Formats the replaced items, such as `12 keys (upnext:42, ratelimit:*)`. The smallest groups come first and name their
 * items, since a single key among many is the one that somebody has edited by hand. The ID of a document says less than
 * its collection.
 */
function formatReplaced(differences: readonly LocatedDifference[]): Text {
  const names = differences
    .toSorted((one, other) => one.count - other.count)
    .flatMap(({ group, noun, count: total, items }) =>
      (total <= MAX_NAMES && noun !== "documents" ? items.map(({ name }) => name).sort() : [group.name]).map((name) =>
        nameGroup({ ...group, name: clip(name, MAX_NAME_LENGTH) }),
      ),
    );
  return text("{0} ({1})", formatWrites(differences), abbreviate(names, names.length, 2 * MAX_NAMES));
}

const sortBySize = <K, D extends Difference>(groups: ReadonlyMap<K, D[]>): [K, D[]][] =>
  [...groups].sort(([, one], [, other]) => sumCounts(other) - sumCounts(one));

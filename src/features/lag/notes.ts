// Likely mistakes of consumers for which no work is known to wait. They are no findings, and fail no check.
import { type Text, text } from "../../core/text";
import { CAUSES } from "./causes/causes";
import type { GroupLag } from "./snapshot";

interface LagNote {
  /** @param isTroubled Whether a group's verdict already draws attention in the caller's view. */
  applies(group: GroupLag, isTroubled: (group: GroupLag) => boolean): unknown;
  /** Returns the sentence about all groups to which the note applies. */
  format(names: string): Text;
}

/** A verdict builds its inputs on access, so these notes test them last. */
const VERDICT_NOTES: readonly LagNote[] = [
  {
    applies: ({ verdict }) => verdict.state === "OK" && verdict.caveat && verdict.inputs.commitsOneShort,
    format: (names) => text("The commits of {0} seem to be one too low.", names),
  },
  {
    applies: ({ verdict }) => verdict.state === "NO_COMMIT" && verdict.inputs.rejoins,
    format: (names) => text("The consumers of {0} keep rejoining, and have committed nothing.", names),
  },
];

const CAUSE_NOTES = CAUSES.flatMap(({ id, note }) => (note ? { id, ...note } : []))
  .sort((one, other) => one.rank - other.rank)
  .map(
    ({ id, omitsTroubled, format }): LagNote => ({
      applies: (group, isTroubled) => group.cause?.id === id && !(omitsTroubled && isTroubled(group)),
      format,
    }),
  );

/** All notes, in the order in which they are shown. */
export const LAG_NOTES: readonly LagNote[] = [...VERDICT_NOTES, ...CAUSE_NOTES];

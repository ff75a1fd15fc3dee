// What an undo writes takes memory, for which a full server evicts other keys.
import { Failure, isFailure, isUnanswered } from "../../../../core/failure";
import { joinSentences, type Text } from "../../../../core/text";
import type { EditDraft } from "../../../kit/edits";
import type { RedisEditContext } from "../../keys/edit-context";
import {
  EvictionWatch,
  foreseeEviction,
  type NeededRoom,
  type RoomForecast,
  UNKNOWN_LIMIT,
} from "../../transfer/eviction";

type Draft = EditDraft<RedisEditContext>;

/** The warnings of a plan, with what follows if its data may not fit. One key is an ordinary write, for which an unknown limit is no reason to ask. */
export async function withRoomForecast(
  { opened, signal }: RedisEditContext,
  needed: NeededRoom,
  others: readonly Text[] = [],
): Promise<RoomForecast> {
  const { sideLosses, warnings } = await foreseeEviction(opened, needed, signal);
  return {
    sideLosses,
    warnings: [...others, ...warnings.filter((warning) => needed.keys > 1 || warning !== UNKNOWN_LIMIT)],
  };
}

/** Adds the evictions during an undo to its report, or to its failure. */
export const reportEvictions = (draft: Draft): Draft => ({
  ...draft,
  async run(context, progress, copy) {
    const evictions = await EvictionWatch.begin(context.opened, context.signal);
    const outcome = await draft.run(context, progress, copy).catch(async (error: unknown) => {
      if (!isFailure(error) || isUnanswered(error)) throw error;
      const [evicted] = await evictions.describe();
      if (!evicted) throw error;
      throw new Failure({ ...error, why: error.why ? joinSentences(error.why, evicted) : evicted, cause: error });
    });
    return { ...outcome, warnings: [...(outcome.warnings ?? []), ...(await evictions.describe())] };
  },
});

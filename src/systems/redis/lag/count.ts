import { isFailure } from "../../../core/failure";
import { count, type Text, text } from "../../../core/text";
import type { Deployment, KeyCommand } from "../client/deployment";
import { refusalText } from "../client/refusals";
import { arrayIn } from "../client/replies";
import type { StreamKey } from "../keys/target";
import { type EntryId, entryIdIn, formatEntryId } from "../values/stream-ids";
import { type GroupInfo, measureReply, type StreamInfo } from "../values/xinfo";
import type { Undelivered } from "./backlog";

/** Redis cannot count a range without sending it, so one refresh reads about this many bytes at most. */
const BUDGET_BYTES = 4 * 1024 * 1024;
/** what a small entry costs, which limits the number of entries, too */
const MIN_ENTRY_BYTES = 256;
const MAX_COUNTED = 10_000;
/** entries per request; also the largest lag of the server that is verified */
const PAGE = 1_000;

export interface Backlog {
  /** the id of the group */
  readonly id: string;
  readonly stream: StreamKey;
  readonly info: StreamInfo;
  readonly group: GroupInfo;
  undelivered: Undelivered;
  /** why the entries were not counted */
  why?: Text;
}

export const rangeAfter = ({ stream: { key }, info }: Backlog, after: EntryId, limit: number): KeyCommand => ({
  key,
  // Exclusive ranges require Redis 6.2.
  command: ["XRANGE", key, formatEntryId(after + 1n), formatEntryId(info.lastGenerated), "COUNT", `${limit}`],
});

/** Counts undelivered entries where XINFO is not exact. The groups share the budget, so short backlogs always finish. */
export class EntryCounter {
  private budget = BUDGET_BYTES;

  constructor(private readonly deployment: Deployment) {}

  async count(db: number, backlogs: readonly Backlog[], signal: AbortSignal): Promise<void> {
    let open = backlogs
      .filter(({ undelivered: { isExact, entries = 0n } }) => !isExact && entries < PAGE)
      .map((backlog) => ({ backlog, after: backlog.group.lastDelivered, counted: 0, limit: 0 }));
    while (open.length) {
      const share = this.budget / open.length;
      for (const one of open) {
        const affordable = Math.floor(share / Math.max(MIN_ENTRY_BYTES, one.backlog.info.entryBytes));
        one.limit = Math.min(PAGE, MAX_COUNTED - one.counted, affordable);
        one.backlog.why = text("counting stopped at the limit, after {0} entries", count(one.counted));
      }
      open = open.filter(({ limit }) => limit > 0);
      const commands = open.map(({ backlog, after, limit }) => rangeAfter(backlog, after, limit));
      const outcomes = await this.deployment.batch(db, commands, signal);
      open = open.filter((one, index) => {
        const outcome = outcomes[index];
        if (isFailure(outcome)) {
          one.backlog.why = refusalText("XRANGE", outcome);
          return false;
        }
        const entries = arrayIn(outcome);
        this.budget -= Math.max(measureReply(entries), entries.length * MIN_ENTRY_BYTES);
        one.counted += entries.length;
        if (entries.length) one.after = entryIdIn(arrayIn(entries.at(-1))[0]);
        if (entries.length >= one.limit && one.after < one.backlog.info.lastGenerated) return true;
        one.backlog.undelivered = { entries: BigInt(one.counted), isExact: true };
        return false;
      });
    }
  }
}

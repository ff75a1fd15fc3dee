import type { LogTopic } from "../../../../core/contract/log-changes";
import { text } from "../../../../core/text";
import type { Change } from "../../change";
import type { Finding } from "../../finding";
import { buildFinding, hasAny, nameItems } from "../evidence";

/** The records that the last stable offset of their partition has not passed. */
export function listUnstable(changes: readonly Change[], topics: readonly LogTopic[]): readonly Change[] {
  const byName = new Map(topics.map(({ name, partitions }) => [name, partitions]));
  return changes.filter(({ name, record }) => {
    const offsets = record && byName.get(name.path)?.get(record.partition);
    return offsets && "stable" in offsets && offsets.stable <= record.offset;
  });
}

export const reportOpenTransactions = (changes: readonly Change[]): readonly Finding[] =>
  [...Map.groupBy(changes, ({ name }) => name.path).values()].flatMap((own) =>
    hasAny(own)
      ? buildFinding(
          "open-transaction",
          text("The program has ended, but the transaction of {0} is still open.", nameItems(own)),
          own,
        )
      : [],
  );

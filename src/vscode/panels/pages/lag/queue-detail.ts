import { count, type Text, text } from "../../../../core/text";
import { describeDeadLetters } from "../../../../core/wording/dead-letter-text";
import type { GroupLag } from "../../../../features/lag/snapshot";
import { rowWords } from "../monitors/lag-figures";
import { needsLook } from "./group-rows";

/** What the tree says of a broker's queue, the trouble first. Undefined for other rows, and if the node says it better. */
export function describeQueueRow(group: GroupLag): readonly Text[] | undefined {
  const { sample, verdict, lag } = group;
  const { ready, unacknowledged } = sample.partitions[0]?.queue ?? {};
  if (sample.kind !== "queue" || lag.total === undefined) return undefined;
  if (!/^(running|idle|flow)$/.test(sample.state ?? "running")) return undefined;
  if (sample.deadLetters && sample.phase !== "stable") return [describeDeadLetters(sample.deadLetters)];
  const counts = [
    ...(ready ? [text("{0} ready", count(ready))] : []),
    ...(unacknowledged ? [text("{0} unacked", count(unacknowledged))] : []),
  ];
  if (verdict.state === "STOPPED") return [...counts, text("no consumers")];
  return [...(needsLook(group) ? [rowWords(group)] : []), ...(counts.length ? counts : [text("empty")])];
}

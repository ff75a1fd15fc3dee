import { count, type Text, text, time, verbatim } from "../../../../../core/text";
import type { Fact } from "../../../../../webview/shared/heading";
import type { TableWriter } from "../../../frame/table-writer";
import { describeCatchingUp } from "../rows/search-heading";
import type { PageSnapshot } from "./page-search";
import type { SearchKind } from "./search-kind";
import { findAllRecords } from "./whole-topic";

export function listPageFacts(
  write: TableWriter,
  kind: SearchKind,
  snapshot: PageSnapshot | undefined,
): readonly Fact[] {
  const { snapshot: summary, failure } = snapshot?.page?.summary ?? {};
  // Figures from before a failure would describe a topic that may have been deleted.
  if (failure) return [write.fact(verbatim(write.say(failure.what)), { tone: "warning", title: failure.why })];
  if (!snapshot?.page || !summary) return [];
  const { isFollowing } = snapshot.page;
  const facts = summary.facts.map((fact) =>
    write.fact(fact.text, { title: fact.note, ...(fact.isTrouble && { tone: "warning" }) }),
  );
  const { rate, takenAt } = summary;
  const all = findAllRecords(snapshot);
  return [
    ...(all ? [write.fact(describeRecords(all.length))] : facts.slice(0, 1)),
    ...describeCatchingUp(write, snapshot.places[0]),
    ...(isFollowing && rate
      ? [
          write.fact(describeRate(rate), {
            title: text("The average while this page was open, over at most the last minute."),
          }),
        ]
      : []),
    ...facts.slice(1),
    ...(kind.listFacts?.(write, snapshot) ?? []),
    ...(isFollowing ? [] : [{ text: write.say(text("As of {0}", time(takenAt))) }]),
  ];
}

/** The figure is an argument also for one record, because a fact emphasizes it. */
const describeRecords = (records: number): Text =>
  records === 1 ? text("{0} record", count(records)) : text("{0} records", count(records));

function describeRate(perSecond: number): Text {
  // A slow topic gets decimals, so that it does not look idle.
  const scale = perSecond < 1 ? 100 : 1;
  const rate = count(Math.ceil(perSecond * scale) / scale);
  return text("{0} a second", text("≤ {0}", rate));
}

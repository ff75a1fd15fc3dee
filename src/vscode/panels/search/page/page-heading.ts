// The facts and tabs at the top of a page.
import type { PageOffer } from "../../../../core/contract/place-page";
import type { SearchHit } from "../../../../core/contract/search";
import { count, plural, type Text, text, time, verbatim } from "../../../../core/text";
import { CONSUMERS_TAB, type PageState, SEARCH_TAB } from "../../../../observer/pages/page-reading";
import { getParts } from "../../../../observer/search/hit-parts";
import type { Fact, Tab, Tabs } from "../../../../webview/shared/heading";
import { rowTone } from "../../monitors/lag-figures";
import { formatLowerBound, isTrouble, type TableWriter } from "../../table-writer";
import type { PageSnapshot } from "./page-search";

export function listPageFacts(write: TableWriter, snapshot: PageSnapshot | undefined): readonly Fact[] {
  const { snapshot: summary, failure } = snapshot?.page?.summary ?? {};
  // Figures from before a failure would describe a topic that may have been deleted.
  if (failure) return [write.fact(verbatim(write.say(failure.what)), { tone: "warning", title: failure.why })];
  if (!snapshot?.page || !summary) return [];
  const { isFollowing } = snapshot.page;
  const facts = summary.facts.map((fact) =>
    write.fact(fact.text, { title: fact.note, ...(fact.isMissing && { tone: "warning" }) }),
  );
  const { rate, written, takenAt } = summary;
  const format = snapshot.isTable ? undefined : describeFormat(snapshot.hits);
  return [
    ...facts.slice(0, 1),
    ...(isFollowing && rate
      ? [
          write.fact(describeRate(rate, written?.isUpperBound), {
            title: text("The average while this page was open, over at most the last minute."),
          }),
        ]
      : []),
    ...facts.slice(1),
    ...(format ? [write.fact(format, { title: text("The format of the listed values.") })] : []),
    ...(isFollowing ? [] : [{ text: write.say(text("As of {0}", time(takenAt))) }]),
  ];
}

function describeRate(perSecond: number, isUpperBound = false): Text {
  // A slow topic gets decimals, so that it does not look idle.
  const scale = perSecond < 1 ? 100 : 1;
  const rate = count((isUpperBound ? Math.ceil : Math.round)(perSecond * scale) / scale);
  return text("{0} a second", isUpperBound ? text("≤ {0}", rate) : rate);
}

const FORMAT_TITLES: ReadonlyMap<string, string> = new Map([
  ["avro", "Avro"],
  ["protobuf", "Protobuf"],
  ["json", "JSON"],
  ["json-schema", "JSON Schema"],
]);
const MAX_FORMATS = 2;

/** Undefined if no value has a format, as with plain text. A malformed value has its own warning. */
function describeFormat(hits: readonly SearchHit[]): Text | undefined {
  const formats = new Set<string | undefined>();
  for (const hit of hits) {
    const { value = null, jsonError } = getParts(hit) ?? {};
    if (value === null || jsonError || hit.item.problem("value")) continue;
    formats.add(
      hit.item.format?.split(" · ")[0] ?? (value instanceof Map || Array.isArray(value) ? "json" : undefined),
    );
  }
  const titles = [...formats].flatMap((format) => (format ? (FORMAT_TITLES.get(format) ?? format) : []));
  if (titles.length === 0) return undefined;
  return formats.has(undefined) || titles.length > MAX_FORMATS
    ? text("Mixed formats")
    : verbatim(titles.sort().join(", "));
}

export function listTabs(write: TableWriter, offer: PageOffer, page: PageState | undefined, selected: string): Tabs {
  const own = offer.tabs.flatMap(({ id, label, isOptional }): Tab[] => {
    const { snapshot, failure } = page?.tabs.get(id) ?? {};
    // After a failure, it is unknown whether the place has the tab, which then says why.
    if (isOptional && id !== selected && !snapshot?.content && !failure) return [];
    const figures = page?.summary.failure ? undefined : page?.summary.snapshot?.tabs[id];
    const { problem } = figures ?? {};
    return [
      {
        id,
        label: write.say(label),
        ...(figures && { count: write.say(count(figures.count)) }),
        ...(problem && { trouble: { tone: problem.severity, label: write.say(problem.text) } }),
      },
    ];
  });
  const consumers = offer.consumers ? [buildConsumersTab(write, page?.consumers ?? {})] : [];
  return { all: [{ id: SEARCH_TAB, label: write.say(offer.label) }, ...consumers, ...own], selected };
}

function buildConsumersTab(write: TableWriter, { snapshot, failure }: PageState["consumers"]): Tab {
  const tab = { id: CONSUMERS_TAB, label: write.say(text("Consumers")) };
  if (!snapshot || failure) return tab;
  const { groups, areAll } = snapshot;
  const tones = groups.map(rowTone).filter(isTrouble);
  const label = write.say(plural(tones.length, "1 group needs attention", "{0} groups need attention"));
  return {
    ...tab,
    ...((areAll || groups.length > 0) && { count: write.say(formatLowerBound(groups.length, areAll)) }),
    ...(tones.length > 0 && { trouble: { tone: tones.includes("error") ? "error" : "warning", label } }),
  };
}

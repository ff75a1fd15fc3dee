import type { SearchHit } from "../../../../../core/contract/search";
import { count, type Text, text, time, verbatim } from "../../../../../core/text";
import { getParts } from "../../../../../observer/search/hit-parts";
import type { Fact } from "../../../../../webview/shared/heading";
import type { TableWriter } from "../../../frame/table-writer";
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

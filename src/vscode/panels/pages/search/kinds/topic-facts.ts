import type { SearchHit } from "../../../../../core/contract/search";
import { type Text, text, verbatim } from "../../../../../core/text";
import { getParts } from "../../../../../observer/search/hit-parts";
import type { Fact } from "../../../../../webview/shared/heading";
import type { TableWriter } from "../../../frame/table-writer";
import type { PlacesSnapshot } from "../reading/snapshot";

export function listTopicFacts(write: TableWriter, { hits }: PlacesSnapshot): readonly Fact[] {
  const format = describeFormat(hits);
  return format ? [write.fact(format, { title: text("The format of the listed values.") })] : [];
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

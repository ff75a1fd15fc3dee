import type { Address } from "../../../../../core/address";
import type { SearchHit } from "../../../../../core/contract/search";
import { count, type LocaleContext, size, type Text, text, verbatim } from "../../../../../core/text";
import type { Decoded } from "../../../../../core/values/decoded";
import { decodedJson, decodedLine } from "../../../../../core/values/decoded-json";
import { getParts } from "../../../../../observer/search/hit-parts";
import type { Section } from "../../../../../webview/panel/protocol/sections";
import { compileHighlight } from "../../../../../webview/panel/search/highlight";
import type { Details } from "../../../frame/kind";
import { TableWriter } from "../../../frame/table-writer";
import type { PlacesSnapshot } from "../reading/snapshot";
import { describeForm } from "./form-titles";
import { describeKey, UNREAD_VALUES } from "./hit-keys";
import { ENTRY_TITLES, formatHitPlace, listActions, matchedLine } from "./hit-rows";
import { shortenScores } from "./hit-scores";
import { describeHitTime, findHitTime } from "./hit-time";

const formatValue = (value: Decoded): string => (typeof value === "string" ? value : decodedJson(value));

const CONTEXT_LINES = 5;

/** A hit keeps many kilobytes of a file, in which the match would be hard to find. */
function aroundMatch(content: string, wanted: PlacesSnapshot["wanted"]): string {
  const at = compileHighlight(wanted)?.exec(content)?.index;
  if (at === undefined) return content;
  const lines = content.split("\n");
  const line = content.slice(0, at).split("\n").length - 1;
  const [from, to] = [Math.max(0, line - CONTEXT_LINES), line + CONTEXT_LINES + 1];
  return [...(from > 0 ? ["…"] : []), ...lines.slice(from, to), ...(to < lines.length - 1 ? ["…"] : [])].join("\n");
}

export function hitDetails(
  hit: SearchHit,
  reader: LocaleContext,
  formatPath: (address: Address) => string,
  wanted?: PlacesSnapshot["wanted"],
): Details {
  const write = new TableWriter(reader);
  const { item, outcome, file } = hit;
  const time = findHitTime(hit, compileHighlight(wanted), reader.timeZone);
  const { key = null, value = null, headers = [], jsonError } = getParts(hit) ?? {};
  const code = (id: string, title: Text, of: Decoded): Section =>
    write.code(id, title, shortenScores(formatValue(of), item));
  const problems = (["key", "value"] as const).flatMap((role) => item.problem(role) ?? []);
  const isRecord = item.facts.has("offset");
  const form = describeForm(hit);
  const isLong = ([, content]: (typeof headers)[number]) =>
    typeof content === "string" && content.trim().includes("\n");
  const shortHeaders = headers.filter((header) => !isLong(header));
  // A header of several lines, such as a stack trace, has a section of its own.
  const longHeaders = headers
    .filter(isLong)
    .map(([label, content], at) =>
      code(`header ${at}`, verbatim(label), formatValue(content).replaceAll("\t", "    ").replaceAll("\r\n", "\n")),
    );
  const name = Buffer.from(item.key ?? []).toString();
  const ofKey = describeKey(hit);
  const facts = write.facts("facts", [
    [text("Topic"), isRecord ? verbatim(String(item.facts.get("topic"))) : undefined],
    // The title of a message has its channel.
    [text("Place"), item.facts.size ? undefined : verbatim(formatHitPlace(hit, formatPath))],
    ...Object.entries(ENTRY_TITLES).map(
      ([fact, title]) =>
        [title, item.facts.has(fact) ? verbatim(formatValue(item.facts.get(fact) ?? null)) : undefined] as const,
    ),
    [text("Type"), ofKey.type],
    [text("Time to Live"), ofKey.ttl],
    [text("Time"), time && describeHitTime(time)],
    [text("Size"), isRecord && item.value ? size((item.key?.length ?? 0) + item.value.length) : ofKey.size],
    [text("Value"), hit.unread && UNREAD_VALUES[hit.unread]],
    [
      text("Found"),
      (isRecord && !form) || (ofKey.type && !wanted?.text) || !hit.found
        ? undefined
        : verbatim(matchedLine(hit, compileHighlight(wanted))),
    ],
    [text("Stored As"), form?.title],
    [text("Row"), file?.row === undefined ? undefined : count(file.row + 1)],
    [text("Format"), item.format === undefined ? undefined : verbatim(item.format)],
    [text("Transaction"), outcome && (outcome === "aborted" ? text("aborted: consumers skip it") : text("still open"))],
  ]);
  return {
    title: isRecord
      ? write.say(
          text("Partition {0}, offset {1}", ...["partition", "offset"].map((part) => String(item.facts.get(part)))),
        )
      : name,
    actions: listActions(hit),
    sections: [
      ...(jsonError
        ? [{ kind: "sentences", id: "json", lines: [{ text: write.say(jsonError), tone: "warning" }] } as const]
        : []),
      // The row of a record already has its facts, so its value comes first.
      ...(isRecord ? [] : [facts]),
      ...(problems.length
        ? [
            write.sentences(
              "problems",
              text("Not Decoded"),
              problems.map((why) => ({ text: write.say(why), tone: "warning" })),
            ),
          ]
        : []),
      ...(item.value
        ? [code("value", text("Value"), file && typeof value === "string" ? aroundMatch(value, wanted) : value)]
        : []),
      ...(isRecord && !item.value
        ? [
            write.sentences("value", text("Value"), [
              { text: write.say(text("null: deletes the key if the topic is compacted")) },
            ]),
          ]
        : []),
      ...(isRecord && item.key ? [code("key", text("Key"), key)] : []),
      ...longHeaders,
      ...(shortHeaders.length
        ? [
            {
              kind: "facts",
              id: "headers",
              title: write.say(text("Headers")),
              showsMatches: true,
              facts: shortHeaders.map(([label, content]) => ({
                label,
                value: typeof content === "string" ? content : decodedLine(content, 2_000),
              })),
            } as const,
          ]
        : []),
      ...(isRecord && facts.kind === "facts" ? [{ ...facts, title: write.say(text("Record")) }] : []),
    ],
  };
}

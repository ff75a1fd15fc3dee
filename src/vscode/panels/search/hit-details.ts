import type { SearchHit } from "../../../core/contract/search";
import type { Decoded } from "../../../core/decoded";
import { decodedJson, decodedLine } from "../../../core/decoded-json";
import { type LocaleContext, size, text, time, verbatim } from "../../../core/text";
import type { Section } from "../../../webview/panel/protocol";
import type { Details } from "../kind";
import { TableWriter } from "../table-writer";
import { actionsOf, partsOf } from "./hit-rows";

/** characters of a value that are shown; the document has all */
const CODE_MOST = 200_000;

export function hitDetails(hit: SearchHit, reader: LocaleContext): Details {
  const write = new TableWriter(reader);
  const { item, time: at, outcome, found } = hit;
  const { key = null, value = null, headers = [] } = partsOf(hit) ?? {};
  const fact = (name: string) => (item.facts.has(name) ? verbatim(String(item.facts.get(name))) : undefined);
  const code = (id: string, title: string, of: Decoded): Section => {
    const whole = typeof of === "string" ? of : decodedJson(of);
    return { kind: "code", id, title, code: whole.length > CODE_MOST ? `${whole.slice(0, CODE_MOST)}…` : whole };
  };
  const isRecord = item.facts.has("offset");
  const name = Buffer.from(item.key ?? []).toString();
  return {
    title: isRecord
      ? `${["topic", "partition"].map((part) => String(item.facts.get(part))).join("/")}@${String(item.facts.get("offset"))}`
      : name,
    actions: actionsOf(hit),
    sections: [
      write.facts("facts", [
        [text("Time"), at === undefined ? undefined : time(at)],
        [text("Partition"), fact("partition")],
        [text("Offset"), fact("offset")],
        [text("Size"), isRecord && item.value ? size((item.key?.length ?? 0) + item.value.length) : undefined],
        [text("Found"), isRecord ? undefined : verbatim(found)],
        [
          text("Transaction"),
          outcome && (outcome === "aborted" ? text("aborted: consumers skip it") : text("still open")),
        ],
      ]),
      ...(isRecord && item.key ? [code("key", write.say(text("Key")), key)] : []),
      ...(item.value ? [code("value", write.say(text("Value")), value)] : []),
      ...(isRecord && !item.value
        ? [
            write.sentences("value", text("Value"), [
              { text: write.say(text("null: deletes the key if the topic is compacted")) },
            ]),
          ]
        : []),
      ...(headers.length
        ? [
            {
              kind: "facts",
              id: "headers",
              title: write.say(text("Headers")),
              facts: headers.map(([label, content]) => ({
                label,
                value: typeof content === "string" ? content : decodedLine(content, 2_000),
              })),
            } as const,
          ]
        : []),
    ],
  };
}

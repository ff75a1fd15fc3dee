import type { Decoding, SchemaText } from "../core/contract/decoding";
import { count, type Text, text, verbatim } from "../core/text";
import { formatTitle } from "./format-names";

/** Names the format of a value and how it was chosen: “MessagePack, by its content”. */
export function decodingText(decoding: Decoding): Text {
  if (decoding.format.at(-1) === "bytes")
    return decoding.chosen === "asked" ? text("Bytes") : text("Bytes in an unknown format");
  const what = formatText(decoding);
  switch (decoding.chosen) {
    case "rule":
      return decoding.rule === undefined ? what : text("{0}, from the rule {1}", what, decoding.rule);
    case "registry":
      return text("{0}, from the schema registry", what);
    case "content":
      return text("{0}, auto-detected", what);
    case "asked":
      return text("{0}, selected manually", what);
    case "guess":
      return text("best guess: {0}", what);
  }
}

/** Names the compressions, format and schema of a value: “gzip › Avro shop.Order, version 3”. */
function formatText({ format, schema }: Decoding): Text {
  const packed = format.slice(0, -1).join(" › ");
  const title = formatTitle(format.at(-1) ?? "");
  const inner = schema ? schemaText(title, schema) : title;
  return packed ? text("{0} › {1}", packed, inner) : inner;
}

const schemaText = (title: Text, { name, version }: NonNullable<Decoding["schema"]>): Text =>
  version === undefined ? text("{0} {1}", title, name) : text("{0} {1}, version {2}", title, name, count(version));

/** The name and version of a schema, such as `shop.Order v3`. */
export const schemaTitle = ({ name, version }: SchemaText): string =>
  version === undefined ? name : `${name} v${version}`;

/** One line that says why a format that was tried does not fit. */
export const problemText = ({ format, why, at }: NonNullable<Decoding["problems"]>[number]): Text =>
  at === undefined
    ? text("{0}: {1}", verbatim(format), why)
    : text("{0}, at byte {1}: {2}", verbatim(format), count(at), why);

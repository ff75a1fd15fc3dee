// The failures of a query whose values can be read, each with a form that works.
import { shown } from "../../../core/bytes";
import { Failure } from "../../../core/failure";
import { findNearestName } from "../../../core/names/nearest-name";
import { type Text, text } from "../../../core/text";
import { LANGUAGE } from "../page/offer";

export const invalid = (
  what: Text,
  fix: Text = text("Example: {0}", `${LANGUAGE.example}.sort({ total: -1 })`),
): Failure => new Failure({ code: "invalid", what, fix });

export const ONLY_FILTER = text("Paste only its filter, in this form: {0}", LANGUAGE.example);

export function checkName(named: string, own: Uint8Array): void {
  if (Buffer.from(named).equals(own)) return;
  throw invalid(
    text("The query reads “{0}”, but this is “{1}”.", shown(named), shown(own)),
    text("Correct the name, or open the other collection."),
  );
}

/** `$unwind` differs from `distinct` for null and for nested arrays, so the pipeline is only suggested. */
export function refuseDistinct(field: string): Failure {
  const path = JSON.stringify(`$${shown(field) || "status"}`);
  return invalid(
    text("{0} cannot be used here.", "distinct"),
    text(
      "Count by this field, or put your filter into this pipeline: {0}",
      `[{ $match: {} }, { $unwind: ${path} }, { $group: { _id: ${path} } }]`,
    ),
  );
}

const ALTERNATIVES: readonly (readonly [names: RegExp, fix: Text])[] = [
  [
    /^(?:insert|update|delete|remove|replace|drop|create|rename|save|bulk|find\w*And)/,
    text("A query here only reads. To see the documents that a filter selects, use find."),
  ],
  [/^explain$/, text("Remove it. The result says which index the server uses.")],
  [/^(?:forEach|map|then|next|hasNext|populate)$/, text("Remove it to list the documents.")],
  [/^(?:getIndexes|listIndexes|indexes)$/, text("The Indexes tab of the collection lists them.")],
  [/^findById$/, text("Write {0}.", 'find({ _id: ObjectId("…") })')],
  [/^(?:select|fields)$/, text("Write {0}.", ".project({ total: 1 })")],
  [/^length$/, text("Write {0}.", ".count()")],
];

/** Throws a `Failure` unless a method or an option is one of the known ones. @param listed those that advice names */
export function checkMethod(method: string, known: readonly string[], listed = known): void {
  if (known.includes(method)) return;
  const nearest = findNearestName(method, known);
  throw invalid(
    text("{0} cannot be used here.", method),
    ALTERNATIVES.find(([names]) => names.test(method))?.[1] ??
      (nearest
        ? text("Did you mean “{0}”?", nearest)
        : text("At this position, use one of these: {0}.", listed.join(", "))),
  );
}

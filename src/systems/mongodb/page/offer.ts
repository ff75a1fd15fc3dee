import type { Address } from "../../../core/address";
import type { PlaceOffer, QueryLanguage } from "../../../core/contract/place-page";
import { text, verbatim } from "../../../core/text";
import { fullName, isCollection, parseTarget } from "../tree/target";

/** A shell's prompt, such as `rs0 [direct: primary] shop>`, a comment, or the code before a call. */
export const PREAMBLE =
  /(?:\w[\w :[\]-]{0,99})?>(?=\s*(?:db\s*[.[]|use\b))|\/\/.*[\r\n]|\/\*(?:[^*]|\*(?!\/))*\*\/|(?:const|let|var)\s+\w+\s*=|(?:await|return)(?=\s)/;

/** A line of Mongoose's log, up to the name of the collection. */
export const MONGOOSE = /^[^{(]{0,200}?Mongoose: (?=[^\s(]+\()/;

/** Queries that cannot be read exactly. They count as queries so that they are refused, and not searched for as text. */
export const FOREIGN = new RegExp(
  [
    // The logs of Spring Data, of the drivers for Java and Ruby, and of MongoDB 4.2.
    /^[^{]{0,300}?(?:using query|Executing (?:aggregation|count)|Created query Query): [{[]/,
    /^(?!\s*(?:[{.]|\[\s*\{|db\b))[^{]{0,600}?(?:Command: |command '|STARTED \| |command: \w+ )\{ ?"?(?:find|aggregate|count)\b/,
    // Documents as Java, Go and Python print them.
    /^\s*(?:Query: \{|Document\{\{|(?:\w+ )?Filter\{|(?:bson|primitive)\.[MD]\{|map\[[\w$.]+:|\[\{(?:Key:\w|[\w$.]+ [\w[])|SON\(\[)/,
  ]
    .map(({ source }) => source)
    .join("|"),
);

const BEGINNINGS = [
  /\{|\[\s*(?:[{\]]|\/[/*])|db\s*[.[][^=<>]*\(/,
  /\.?(?:find|findOne|aggregate|countDocuments|distinct)\s*\(/,
  /[\w.]+\.(?:find|findOne|aggregate|countDocuments)\(\s*[{[]/,
  /use\s*\(\s*["']|use\s+[\w-]+[\s;]+(?:\w+>\s*)?db\s*[.[]/,
];

export const LANGUAGE: QueryLanguage = {
  name: "MongoDB",
  start: new RegExp(
    `^\\s*(?:(?:${PREAMBLE.source})\\s*)*(?:${BEGINNINGS.map(({ source }) => source).join("|")})|${MONGOOSE.source}|${FOREIGN.source}`,
  ),
  example: '{ status: "paid" }',
};

/** The page of a collection or view. Which of them it is shows only in its facts. */
export function offerPage(address: Address): PlaceOffer | undefined {
  const target = parseTarget(address);
  if (!isCollection(target)) return undefined;
  return {
    name: verbatim(fullName(target)),
    icon: "json",
    language: LANGUAGE,
    primary: { id: "insertDocument", icon: "add" },
    page: {
      label: text("Documents"),
      tabs: [
        { id: "indexes", label: text("Indexes"), isOptional: true },
        { id: "definition", label: text("Definition") },
      ],
    },
  };
}

import type { Address } from "../../../core/address";
import type { PlaceOffer, QueryLanguage } from "../../../core/contract/place-page";
import { text, verbatim } from "../../../core/text";
import { fullName, isCollection, parseTarget } from "../tree/target";

export const LANGUAGE: QueryLanguage = {
  name: "MongoDB",
  start: /^\s*(?:\{|\[\s*[{\]]|db\s*[.[][^=<>]*\(|\.?(?:find|findOne|aggregate|countDocuments)\s*\()/,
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
    rowEdits: [
      { id: "cloneDocument", icon: "copy" },
      { id: "deleteDocument", icon: "trash" },
    ],
    page: {
      label: text("Documents"),
      tabs: [
        { id: "indexes", label: text("Indexes"), isOptional: true },
        { id: "definition", label: text("Definition") },
      ],
    },
  };
}

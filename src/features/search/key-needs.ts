import { KEY_FACTS, type SearchFilter } from "../../core/contract/search";
import type { Field } from "./fields";

type KeyNeeds = Pick<SearchFilter, "readsKeyFacts" | "readsKeySize" | "readsOnlyKeys">;

/** What a filter needs of a key once it also reads these fields. */
export const addKeyNeeds = (before: KeyNeeds, fields: readonly Field[]): KeyNeeds => ({
  readsKeyFacts: before.readsKeyFacts || fields.some(({ name = "" }) => KEY_FACTS.includes(name)),
  readsKeySize: before.readsKeySize || fields.some(({ name }) => name === "key.size"),
  readsOnlyKeys: before.readsOnlyKeys && fields.every(({ part }) => part === "key"),
});

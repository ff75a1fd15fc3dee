import type { SearchedItem, SearchFilter } from "../../../core/contract/search";

/** Returns a document's JSON with the searched text in place of the value that it stands for. */
export type Respell = (json: string) => string;

/** Wraps a filter so that a document without a match is tried again in its respelled form. */
export const withRespelling = (filter: SearchFilter, respell: Respell): SearchFilter => ({
  ...filter,
  async matches(stored) {
    const item = filter.mask ? await filter.mask.maskItem(stored) : stored;
    const result = await filter.matches(item);
    const json = item.text("value");
    if (typeof result === "string" || json === undefined) return result;
    const respelled = respell(json);
    const text: SearchedItem["text"] = (role) => (role === "value" ? respelled : item.text(role));
    return respelled === json ? result : filter.matches(Object.assign(Object.create(item), { text }));
  },
});

import { text } from "../../../../../core/text";
import { findPlaceOffer } from "../../../frame/place-offer";
import { TableWriter } from "../../../frame/table-writer";
import type { KindAt } from "../page/search-kind";
import { addKeyColumns, writeKeyRows } from "./key-rows";
import { KeySearch } from "./key-search";

/** The keys of one database or prefix. */
export const keysAt: KindAt = (address, plain, { sessions, formatPath }) => {
  if (!findPlaceOffer(sessions, address)?.hasKeyTable) return undefined;
  return {
    ...plain,
    createSearch: (...parts) => new KeySearch(...parts),
    frame(reader, ...rest) {
      const write = new TableWriter(reader);
      const frame = plain.frame(reader, ...rest);
      const label = write.say(text("Open Key"));
      const actions = frame.actions.map((action) => (action.id === "open" ? { ...action, label } : action));
      return { ...frame, columns: addKeyColumns(frame.columns, write), actions };
    },
    table: (snapshot, view) => writeKeyRows(snapshot, view, formatPath),
  };
};

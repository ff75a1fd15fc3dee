/** What narrows the rows of a data file. */
export interface DataFilter {
  /** The content of the search box. */
  readonly text: string;
  /** How the user wants the text read. Absent: the host decides. */
  readonly meaning?: "text" | "condition";
  /** The conditions from “Filter by This Value”, which all have to hold too. */
  readonly conditions?: readonly string[];
}

/** The filter alone of a search or a message, without its empty parts. */
export const pickFilter = ({ text, meaning, conditions }: DataFilter = { text: "" }): DataFilter => ({
  ...(text.trim() ? { text, ...(meaning && { meaning }) } : { text: "" }),
  ...(conditions?.length ? { conditions } : {}),
});

export const isSameFilter = (one: DataFilter | undefined, other: DataFilter | undefined): boolean =>
  JSON.stringify(pickFilter(one)) === JSON.stringify(pickFilter(other));

export const hasFilter = (filter: DataFilter): boolean => !isSameFilter(filter, undefined);

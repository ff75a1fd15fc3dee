import { Note } from "../shared/controls";
import { figure, fill, visibleText } from "../shared/text";
import { hasFilter } from "./filter";
import type { Search, TableProps } from "./model";

interface SearchProps extends TableProps {
  readonly search: Search;
}

/** How many rows were searched, so that the matches are not taken for all there are. */
export function SearchLine({ model, state: { known, isComplete, counting, counted }, search, frame }: SearchProps) {
  const { words, locale, columns } = frame;
  const { sort, state, rows, matched = rows.length } = search;
  if (search.invalid || (search.spark && state !== "done")) return null;
  const [searched, total] = [figure(search.searched, locale), figure(known, locale)];
  const parts: string[] = [];
  if (sort && state !== "done") parts.push(fill(isComplete ? words.sortingOf : words.sorting, searched, total));
  else if (search.spark) parts.push(fill(words.foundBySpark, figure(matched, locale)));
  else if (hasFilter(search) || counting || !isComplete || search.searched < known)
    parts.push(fill(search.isNarrowed ? words.foundInPartitions : words.found, figure(matched, locale), searched));
  const lacksTotal = !sort && !counting && !search.spark && state !== "done";
  if (lacksTotal && counted) {
    const isWhole = counted.state === "done" && !counted.warning;
    parts.push(fill(isWhole ? words.inAll : words.inAllSoFar, figure(counted.view?.total ?? 0, locale)));
  }
  if (sort && state === "done")
    parts.push(
      fill(sort.descending ? words.descending : words.ascending, visibleText(columns[sort.column]?.name ?? "")),
    );
  return (
    <span class="muted" role="status" aria-busy={state === "searching"}>
      {parts.join(" · ")} {state === "searching" && !sort ? words.searching : null}{" "}
      {state === "paused" ? (
        <button type="button" class="link" onClick={() => model.searchOn()}>
          {sort ? words.retry : words.searchOn}
        </button>
      ) : null}{" "}
      {lacksTotal && state === "paused" && !counted ? (
        <button type="button" class="link" onClick={() => model.countMatches()}>
          {words.countAll}
        </button>
      ) : null}
      {sort ? (
        <button type="button" class="link" onClick={() => model.sort(undefined)}>
          {state === "done" ? words.clearSort : words.cancel}
        </button>
      ) : null}
    </span>
  );
}

/** Why there are no results, or which rows they lack. */
export function SearchNotes({ model, search, frame: { words, locale } }: Omit<SearchProps, "state">) {
  const { invalid, hint, undecided, rows, matched = 0 } = search;
  const isCut = search.state === "done" && matched > rows.length;
  return (
    <>
      <Note icon="error" content={invalid} />
      <Note icon="info" content={hint} />
      <Note icon="warning" content={undecided} />
      {isCut ? (
        <Note
          icon="info"
          content={fill(
            search.spark ? words.cutBySpark : words.sortCut,
            figure(rows.length, locale),
            figure(matched, locale),
          )}
        >
          <button type="button" class="link" onClick={() => model.searchOn()}>
            {words.loadMore}
          </button>
        </Note>
      ) : null}
    </>
  );
}

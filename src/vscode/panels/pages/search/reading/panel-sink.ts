import type { SearchFilter, SearchQuery, SearchSink } from "../../../../../core/contract/search";
import { hiding } from "../../../../../features/search/hidden";
import { type NameTest, narrowToNames } from "../../../../../features/search/name-pattern";

/** What takes the matches of a panel's query instead of its rows, such as a count: the filter and sinks of its searches. */
export class PanelSink<
  Sink extends SearchSink & { readonly filter: SearchFilter } = SearchSink & { filter: SearchFilter },
> {
  readonly filter: SearchFilter;
  /** The number of items that the rules have hidden. */
  readonly hidden: () => number;

  /** @param rules expressions: what fulfils one of them is left out */
  constructor(
    readonly sink: Sink,
    { timeZone }: SearchQuery,
    private readonly rules: readonly string[],
    private readonly names?: NameTest,
  ) {
    const filter = names ? narrowToNames(sink.filter, names, false) : sink.filter;
    ({ filter: this.filter, hidden: this.hidden } = hiding(filter, rules, timeZone));
  }

  /** A sink for one place. Sources keep their progress by it, and two connections may have topics of the same name. */
  createSink(): SearchSink {
    const { sink, rules } = this;
    const { readsContents, paths, storedPaths, uses, addProjected } = sink;
    // These count without the filter, which has to see each name.
    const shortcuts = this.names ? {} : { uses, addProjected };
    // A rule may be about any part of the contents, even if only names are counted.
    return {
      ...(rules.length ? { readsContents: true } : { readsContents, paths, storedPaths, ...shortcuts }),
      prepare: (...given) => sink.prepare(...given),
    };
  }
}

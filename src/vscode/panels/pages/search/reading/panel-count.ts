import type { SearchFilter, SearchQuery, SearchSink } from "../../../../../core/contract/search";
import { Counter, type CountQuery } from "../../../../../features/count/counter";
import { hiding } from "../../../../../features/search/hidden";
import { type NameTest, narrowToNames } from "../../../../../features/search/name-pattern";
import type { SearchSnapshot } from "../../../../../features/search/running-search";
import { GroupLister } from "../../../../count/group-lister";
import type { CountSnapshot } from "../../../../count/groups-view";

/** The count of a Search panel: the filter and sinks of its searches, and the list of its groups. */
export class PanelCount {
  readonly filter: SearchFilter;
  /** the number of items that the rules have hidden */
  readonly hidden: () => number;
  readonly lister: GroupLister;
  private readonly counter: Counter;

  /** @param rules expressions: what fulfils one of them is not counted */
  constructor(
    private readonly query: CountQuery,
    conditions: SearchQuery,
    private readonly rules: readonly string[],
    onListed: () => void,
    private readonly names?: NameTest,
  ) {
    const counter = new Counter(query, conditions);
    this.counter = counter;
    const filter = names ? narrowToNames(counter.filter, names, false) : counter.filter;
    ({ filter: this.filter, hidden: this.hidden } = hiding(filter, rules, conditions.timeZone));
    this.lister = new GroupLister(counter.groups, onListed);
  }

  /** A sink for one place. Sources keep their progress by it, and two connections may have topics of the same name. */
  createSink(): SearchSink {
    const { counter, rules } = this;
    const { readsContents, paths, storedPaths, uses, addProjected } = counter;
    // These count without the filter, which has to see each name.
    const shortcuts = this.names ? {} : { uses, addProjected };
    // A rule may be about any part of the contents, even if only names are counted.
    return {
      ...(rules.length ? { readsContents: true } : { readsContents, paths, storedPaths, ...shortcuts }),
      prepare: (item) => counter.prepare(item),
    };
  }

  /** @param isReading whether one of the searches is running */
  snapshot(searches: readonly SearchSnapshot[], isReading: boolean): CountSnapshot {
    const { by, measure } = this.query;
    const { listed, isCurrent } = this.lister;
    const isComplete = searches.every(({ state, why }) => state === "complete" && !why);
    return { by, measure, listed, state: isReading || !isCurrent ? "reading" : isComplete ? "complete" : "partial" };
  }
}

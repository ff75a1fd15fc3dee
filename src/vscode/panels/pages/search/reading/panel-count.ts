import type { SearchQuery } from "../../../../../core/contract/search";
import { Counter, type CountQuery } from "../../../../../features/count/counter";
import type { NameTest } from "../../../../../features/search/name-pattern";
import type { SearchSnapshot } from "../../../../../features/search/running-search";
import { GroupLister } from "../../../../count/group-lister";
import type { CountSnapshot } from "../../../../count/groups-view";
import { PanelSink } from "./panel-sink";

/** The count of a Search panel, with the list of its groups. */
export class PanelCount extends PanelSink<Counter> {
  readonly lister: GroupLister;

  constructor(
    query: CountQuery,
    conditions: SearchQuery,
    rules: readonly string[],
    onListed: () => void,
    names?: NameTest,
  ) {
    super(new Counter(query, conditions), conditions, rules, names);
    this.lister = new GroupLister(this.sink.groups, onListed);
  }

  /** @param isReading whether one of the searches is running */
  snapshot(searches: readonly SearchSnapshot[], isReading: boolean): CountSnapshot {
    const { by, measure } = this.sink.query;
    const { listed, isCurrent } = this.lister;
    const isComplete = searches.every(({ state, why }) => state === "complete" && !why);
    return { by, measure, listed, state: isReading || !isCurrent ? "reading" : isComplete ? "complete" : "partial" };
  }
}

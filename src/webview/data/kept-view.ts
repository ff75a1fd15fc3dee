import type { CountChoices } from "../shared/count";
import { type DataFilter, hasFilter } from "./filter";
import { DataModel } from "./model";
import type { DataSort, FromData, ToData } from "./protocol";

/** What survives a reload of the window. */
export interface KeptChoices extends Omit<DataFilter, "text"> {
  readonly row?: number;
  readonly column?: number;
  readonly chosen?: string;
  readonly filter?: string;
  readonly sort?: DataSort;
  readonly counting?: CountChoices;
  readonly showsFields?: boolean;
}

interface ViewHost {
  send(message: FromData): void;
  read(): KeptChoices | undefined;
  keep(change: KeptChoices): void;
}

/** A table's model, which starts with the position, filter and order that the user has left. */
export class KeptView {
  readonly model: DataModel;
  private isStarted = false;

  constructor(private readonly host: ViewHost) {
    this.model = new DataModel((message) => host.send(message));
  }

  /** Called whenever the grid appears. The first call opens the table. */
  show(): void {
    const { row, column, chosen } = this.host.read() ?? {};
    const { search, counting, goTo } = this.model.state;
    if (!search && !counting && (row || goTo)) this.model.goTo(row ?? 0, column);
    if (!this.isStarted) this.host.send({ type: "ready", ...(chosen && { chosen }) });
    this.isStarted = true;
  }

  receive(message: ToData): void {
    const { model, host } = this;
    const isFirstFrame = message.type === "frame" && !model.state.frame;
    if (message.type === "frame") host.keep({ chosen: message.frame.chosen });
    model.receive(message);
    if (!isFirstFrame) return;
    const { filter: text = "", meaning, conditions, sort, counting, showsFields } = host.read() ?? {};
    const filter = { text, meaning, conditions };
    if (hasFilter(filter) || sort || counting)
      model.query(filter, sort && sort.column < message.frame.columns.length ? sort : undefined, { counting });
    // In a page, the tab decides.
    model.showFields(model.state.showsFields ?? showsFields === true);
    model.listen(() => this.keepQuery());
  }

  keepPosition(row: number, column: number): void {
    this.host.keep({ row, column });
  }

  /** Returns false if there was no filter. */
  clearFilter(): boolean {
    if (!this.model.state.search?.text) return false;
    this.model.filter({ text: "", conditions: [] });
    return true;
  }

  /** Of the actions on rows, a table has only "export". */
  runRowsAction(ids: string | undefined): boolean {
    if (ids === "export") this.model.exportRows();
    return ids === "export";
  }

  private keepQuery(): void {
    const { search, counting, showsFields } = this.model.state;
    const { text: filter, meaning, conditions, sort } = search ?? {};
    this.host.keep({ filter, meaning, conditions, sort, counting, showsFields });
  }
}

import { Listeners } from "../../core/collections/listeners";
import { type LocaleContext, type Text, text } from "../../core/text";
import type { MonitorState, SubscribeOptions } from "../../features/subscription";
import type { ExportedRows } from "../../observer/exports/exported-rows";
import type { Choices } from "../../webview/panel/protocol/messages";
import type { FrameParts, InitialChoices, PanelKind, PanelSubscription, RowView, Table } from "../panels/frame/kind";
import { TableWriter } from "../panels/frame/table-writer";
import { ROWS_TAB } from "../panels/pages/changes/run-context";
import { buildHeading, buildOverview, buildTabs, type ShownPlan } from "./plan-overview";
import { buildRows, listGroups, toGroupId } from "./plan-table";
import { formatQuestion } from "./restore-texts";

export interface PlanPanelHost {
  /** Plans again, and asks for the confirmation. */
  confirm(): Promise<void>;
  /** Plans again, and shows that. */
  refresh(skipsNewRecords?: boolean): Promise<void>;
  narrow(choices: InitialChoices): void;
  report(error: unknown): void;
}

/** The Restore Plan panel. It changes no server: its button leads back to the confirmation. */
export class PlanPanel implements PanelKind<ShownPlan> {
  readonly id = "restore";
  readonly title = text("Restore Plan");
  readonly onePer = "window";
  private readonly changed = new Listeners();
  private state: MonitorState<ShownPlan> = { status: "waiting" };

  constructor(private readonly host: PlanPanelHost) {}

  show(plan: ShownPlan): void {
    this.state = { status: "done", snapshot: { ...plan } };
    this.changed.fire();
  }

  listProfiles(): readonly string[] {
    return this.state.snapshot?.planned.parts.map(({ part }) => part.places[0].profile) ?? [];
  }

  frame(reader: LocaleContext, _: unknown, plan = this.state.snapshot, choices?: Choices): FrameParts {
    const write = new TableWriter(reader);
    const column: TableWriter["column"] = (id, label, parts) => write.column(id, label, { ...parts, sortable: false });
    const action = (id: string, label: Text) => ({ id, label: write.say(label) });
    return {
      heading: buildHeading(plan, write),
      tabs: plan && buildTabs(plan, choices?.tab, write),
      filtering: "group",
      updates: "onRequest",
      columns: [
        column("name", text("Name"), { grow: 6, minWidth: 210, essential: true, isName: true }),
        column("action", text("Action"), { grow: 4, minWidth: 120, essential: true }),
        column("choice", text("Group"), { minWidth: 104, essential: true }),
      ],
      actions: [
        action("leaveOut", text("Leave Out")),
        action("include", text("Include")),
        action("showGroup", text("Show Only This Group")),
      ],
      noRows: write.say(
        plan && listGroups(plan.planned).length
          ? text("No difference matches.")
          : text("Nothing differs from the checkpoint."),
      ),
    };
  }

  subscribe(_: unknown, { listener }: SubscribeOptions<ShownPlan>): PanelSubscription<ShownPlan> {
    const getState = () => this.state;
    return {
      get state() {
        return getState();
      },
      set: () => {},
      read: () => {},
      setVisibleRows: () => {},
      refresh: () => void this.host.refresh().catch(this.host.report),
      dispose: this.changed.add(() => listener(this.state)),
    };
  }

  async table(plan: ShownPlan, { reader, choices }: RowView): Promise<Table> {
    const write = new TableWriter(reader);
    const groups = listGroups(plan.planned);
    const link = { label: write.say(text("Show All")), action: "showAll", row: "" };
    return {
      rows: buildRows(groups, choices, write),
      facets: [],
      summary: write.say(formatQuestion(plan.planned.checkpoint)),
      missing: [],
      ...(choices.facets.group?.length && { extent: { text: write.say(text("Only one group is shown")), link } }),
      ...(choices.tab !== ROWS_TAB && { overview: buildOverview(plan, groups, write) }),
    };
  }

  details(): undefined {}

  /** Has every named item of the groups among these rows. */
  exported({ planned }: ShownPlan, rows: readonly string[]): ExportedRows {
    const chosen = new Set(rows.map(toGroupId));
    const json = listGroups(planned)
      .filter(({ id }) => chosen.has(id))
      .flatMap(({ group, place, differences }) =>
        differences.flatMap(({ action, items, count: total }) =>
          [...items.map(({ name }) => ({ name, count: 1 })), { name: "…", count: total - items.length }]
            .filter((item) => item.count > 0)
            .map((item) => ({ place, group: group.name, ...item, action, leftOut: group.isLeftOut })),
        ),
      );
    const header = ["place", "group", "name", "count", "action", "leftOut"] as const;
    return { header, lines: json.map((one) => header.map((field) => `${one[field]}`)), json };
  }

  async act(action: string, row: string, _: unknown, plan: ShownPlan | undefined): Promise<void> {
    if (action === "confirm") return this.host.confirm();
    if (action === "skipRecords" || action === "readRecords") return this.host.refresh(action === "skipRecords");
    if (action === "showGroup") return this.host.narrow({ facets: { group: [toGroupId(row)] } });
    if (action === "showAll") return this.host.narrow({ facets: { group: [] } });
    const found = plan && listGroups(plan.planned).find(({ id }) => id === row);
    if (!found) return;
    found.group.isLeftOut = action === "leaveOut";
    this.show(plan);
  }
}

import type { RestoreWarning } from "../../core/contract/restore";
import { countBy } from "../../core/group-by";
import { Listeners } from "../../core/listeners";
import { sumCounts } from "../../core/restore-groups";
import { count, type LocaleContext, type Text, text } from "../../core/text";
import type { MonitorState, SubscribeOptions } from "../../features/subscription";
import { formatPlaces } from "../../observer/changes/place-names";
import type { PlannedRestore } from "../../observer/checkpoints/plan-restore";
import { formatQuestion, listWarnings, nameGroup } from "../../observer/checkpoints/restore-texts";
import type { ExportedRows } from "../../observer/exports/exported-rows";
import type { Overview } from "../../webview/panel/protocol/overview";
import type { Tone } from "../../webview/shared/heading";
import type { FrameParts, InitialChoices, PanelKind, PanelSubscription, RowView, Table } from "../panels/kind";
import { TableWriter } from "../panels/table-writer";
import { buildRows, listGroups, type PlanGroup, toGroupId } from "./plan-table";

/** A restore that waits for its confirmation. */
export interface ShownPlan {
  readonly planned: PlannedRestore;
  /** Those of the editor, beside the plan's own. */
  readonly warnings: readonly Text[];
  /** What confirming does, as a button says it. */
  readonly button: Text;
}

export interface PlanPanelHost {
  /** Plans again, and asks for the confirmation. */
  confirm(): Promise<void>;
  /** Plans again, and shows that. */
  refresh(skipsNewRecords?: boolean): Promise<void>;
  narrow(choices: InitialChoices): void;
  report(error: unknown): void;
}

const TONES: Readonly<Record<RestoreWarning["level"], Tone>> = { loss: "error", warning: "warning", note: "info" };
const MAX_TOTALS = 12;

/** The Restore Plan panel. It changes no server: its button leads back to the confirmation. */
export class PlanPanel implements PanelKind<ShownPlan> {
  readonly id = "restore";
  readonly title = text("Restore Plan");
  readonly perWindow = true;
  private readonly changed = new Listeners();
  private state: MonitorState<ShownPlan> = { status: "waiting" };

  constructor(private readonly host: PlanPanelHost) {}

  show(plan: ShownPlan): void {
    this.state = { status: "done", snapshot: { ...plan } };
    this.changed.fire();
  }

  frame(reader: LocaleContext, _: unknown, plan?: ShownPlan): FrameParts {
    const write = new TableWriter(reader);
    const column: TableWriter["column"] = (id, label, parts) => write.column(id, label, { ...parts, sortable: false });
    const action = (id: string, label: Text, icon?: string) => ({ id, label: write.say(label), icon });
    const records = plan?.planned.skipsNewRecords
      ? action("readRecords", text("Read New Records"))
      : action("skipRecords", text("Skip New Records"));
    return {
      selects: true,
      isGrouped: true,
      readsOnce: true,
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
      toolbar: [
        ...(plan ? [action("confirm", text("{0}…", plan.button), "play")] : []),
        ...(plan?.planned.parts.some(({ hasNewRecords }) => hasNewRecords) ? [records] : []),
      ],
      noRows: write.say(text("Nothing differs from the checkpoint.")),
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
    return {
      rows: buildRows(groups, choices, write),
      facets: [],
      summary: write.say(formatQuestion(plan.planned.checkpoint)),
      missing: [],
      overview: buildOverview(plan, groups, write),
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
    const found = plan && listGroups(plan.planned).find(({ id }) => id === row);
    if (!found) return;
    found.group.isLeftOut = action === "leaveOut";
    this.show(plan);
  }
}

function buildOverview({ planned, warnings }: ShownPlan, groups: readonly PlanGroup[], write: TableWriter): Overview {
  const all = groups.flatMap(({ differences }) => differences);
  const names = countBy(groups, ({ group }) => [group.name]);
  const places = formatPlaces(planned.parts.flatMap(({ part }) => part.places));
  const more = groups.length - MAX_TOTALS;
  const leftOut = sumCounts(all.filter(({ group }) => group.isLeftOut));
  return {
    note: write.say(text("Nothing has been changed yet in {0}.", places)),
    help: places,
    findings: listWarnings(planned, warnings).map(({ text: sentence, level }, at) => ({
      facet: "warning",
      value: `${at}`,
      label: write.say(sentence),
      help: "",
      tone: TONES[level],
      actions: [],
    })),
    totals: groups.slice(0, MAX_TOTALS).map(({ id, group, place, differences }) => ({
      facet: "group",
      value: id,
      label: write.say(names.get(group.name) === 1 ? nameGroup(group) : text("{0} › {1}", place, nameGroup(group))),
      counts: write.say(count(sumCounts(differences))),
      title: place,
      ...(group.isLeftOut && { tone: "muted" }),
    })),
    ...(more > 0 && { moreTotals: write.say(text("and {0} more", count(more))) }),
    footer: write.say(text("Differences: {0}. Left out: {1}.", count(sumCounts(all)), count(leftOut))),
  };
}

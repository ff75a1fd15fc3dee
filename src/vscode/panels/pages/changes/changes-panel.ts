import { type Address, parseAddress } from "../../../../core/address";
import { Listeners } from "../../../../core/collections/listeners";
import { Failure } from "../../../../core/failure";
import { type LocaleContext, type Text, text } from "../../../../core/text";
import type { RunShapes } from "../../../../features/changes/baseline/run-shapes";
import type { Change } from "../../../../features/changes/change";
import type { ChangeValues } from "../../../../features/changes/change-values";
import { findGroupPlace } from "../../../../features/changes/exclusion";
import type { Finding } from "../../../../features/changes/finding";
import { findSearchText } from "../../../../features/changes/groups";
import type { MarkState } from "../../../../features/changes/runs/current-mark";
import { listShownGaps } from "../../../../features/changes/runs/current-mark";
import type { MonitorState, SubscribeOptions } from "../../../../features/subscription";
import type { ExportedRows } from "../../../../observer/exports/exported-rows";
import type { Choices } from "../../../../webview/panel/protocol/messages";
import type { Row } from "../../../../webview/panel/protocol/table";
import type {
  Details,
  FrameParts,
  InitialChoices,
  PanelKind,
  PanelSubscription,
  RowView,
  Table,
} from "../../frame/kind";
import { TableWriter } from "../../frame/table-writer";
import {
  buildChangeDetails,
  buildDocuments,
  buildGroupDetails,
  buildSourceDetails,
  type SideTimes,
} from "./change-details";
import { exportChanges } from "./change-export";
import { buildHeading, buildTabs, formatAnnouncement } from "./change-heading";
import { buildIntroduction, buildOverview } from "./change-overview";
import { addPreview, buildFacets, buildFrame, buildRows, describeExtent } from "./change-rows";
import { toPlaceId } from "./change-texts";
import { buildWarnings } from "./change-warnings";
import { indexFindings } from "./finding-lines";
import { buildKeptOverview, NOT_KEPT } from "./kept-overview";
import { ReportView } from "./report-view";
import { ROWS_TAB, type RunContext, type ShownState } from "./run-context";

type ShownMark = NonNullable<ShownState["mark"]>;

/** What the panel needs of the editor and the servers. */
export interface ChangesHost<M extends ShownMark> {
  readonly current: { readonly state: MarkState<M>; onDidChange(listener: () => void): () => void; stop(): void };
  readValues(mark: M, change: Change, signal: AbortSignal): Promise<ChangeValues>;
  /** Marks the last places again, or asks for some. */
  mark(): Promise<void>;
  /** Compares, or repeats a mark that has failed. */
  refresh(): Promise<void>;
  getContext(): RunContext;
  runCommand(name: "saveCheckpoint" | "restoreCheckpoint" | "restoreAndRunAgain"): Promise<void>;
  saveBaseline(run: RunShapes): Promise<void>;
  narrow(choices: InitialChoices): void;
  findInWorkspace(name: string): Promise<void>;
  ignoreFinding(finding: Finding): Promise<void>;
  excludePlaces(places: readonly Address[]): Promise<void>;
  /** Asks which excluded place to show again. */
  includePlace(): Promise<void>;
  /** Asks which places to mark. */
  changePlaces(): Promise<void>;
  showDocuments(change: Change, documents: ReturnType<typeof buildDocuments>): Promise<void>;
  /** Runs "open", "reveal" or "copyName". */
  actOnChange(action: string, change: Change): Promise<void>;
  report(error: unknown): void;
}

/** Milliseconds between two updates that only show progress. */
const PROGRESS_INTERVAL = 500;
/** Rows that are decoded before the webview has said which ones it shows. */
const FIRST_SCREEN = 50;

export const NO_FILTERS = { filter: "", facets: { group: [], finding: [], kind: [] } };

const NEVER = new AbortController().signal;

/** The Changes panel. It shows the window's mark, and starts nothing by itself. */
export class ChangesPanel<M extends ShownMark> implements PanelKind<MarkState<M>> {
  readonly id = "changes";
  readonly title = text("Changes");
  readonly onePer = "window";
  private readonly changed = new Listeners();
  private readonly previews = new WeakMap<Change, Text>();
  private view?: ReportView;
  private rows: readonly Row[] = [];
  private visible: readonly string[] = [];
  private open?: string;

  readonly onDidChange = this.changed.add;

  constructor(private readonly host: ChangesHost<M>) {}

  /** Draws the page again after its context has changed. */
  update(): void {
    this.changed.fire();
  }

  listProfiles(): readonly string[] {
    const kept = this.host.getContext().kept?.places.flatMap((place) => parseAddress(place) ?? []);
    return (this.host.current.state.mark?.places ?? kept ?? []).map(({ profile }) => profile);
  }

  frame(
    reader: LocaleContext,
    _: unknown,
    state: MarkState<M> = this.host.current.state,
    choices?: Choices,
  ): FrameParts {
    const [write, context] = [new TableWriter(reader), this.host.getContext()];
    const patterns = this.view?.comparison?.patterns ?? [];
    const differences =
      context.kept?.differences?.total ?? patterns.reduce((sum, one) => sum + one.differences.length, 0);
    return {
      ...buildFrame(state, write),
      heading: buildHeading(state, context, differences, write),
      tabs: buildTabs(state, context, differences, choices?.tab, write),
    };
  }

  subscribe(_: unknown, { listener }: SubscribeOptions<MarkState<M>>): PanelSubscription<MarkState<M>> {
    const { current } = this.host;
    let [state, updatedAt] = [toMonitorState(current.state), 0];
    const stopListening = current.onDidChange(() => {
      const { phase, progress } = current.state;
      if (progress && phase === state.snapshot?.phase && Date.now() - updatedAt < PROGRESS_INTERVAL) return;
      [state, updatedAt] = [toMonitorState(current.state), Date.now()];
      // Also while the panel is hidden, it must not keep an old report in memory.
      if (this.view?.report !== current.state.report) this.closeView();
      listener(state);
    });
    return {
      get state() {
        return state;
      },
      set: () => {},
      read: () => {},
      refresh: () => void this.host.refresh().catch(this.host.report),
      choose: ({ open }) => {
        this.open = open;
      },
      setVisibleRows: (ids) => {
        this.visible = ids;
        this.load();
      },
      dispose: () => {
        stopListening();
        this.closeView();
      },
    };
  }

  async table(state: MarkState<M>, { reader, choices }: RowView): Promise<Table> {
    const write = new TableWriter(reader);
    const { mark, report } = state;
    if (mark && report && this.view?.report !== report) {
      this.closeView();
      this.view = new ReportView(report, (change, signal) => this.host.readValues(mark, change, signal), this.previews);
      this.view.loadHints(() => this.changed.fire()).catch(this.host.report);
    }
    const selected = report && (await this.view?.select(choices));
    const missing = buildWarnings(state, selected?.grouped, write);
    const context = this.host.getContext();
    const summary = write.say(formatAnnouncement(state, context));
    if (!report || !selected) {
      const { kept } = context;
      const overview = kept ? buildKeptOverview(kept, choices.tab, write) : buildIntroduction(state, context, write);
      return { rows: [], facets: [], summary, missing, overview };
    }
    const { grouped, selection } = selected;
    this.rows = buildRows(selection, { ...report, grouped, write });
    this.load();
    // The Summary has the rows too, so that they can be exported from there.
    return {
      rows: this.rows.map((row) => this.addKnownPreview(row, write)),
      facets: buildFacets(grouped, choices.facets.kind ?? [], write),
      // The heading has this time. It is repeated only to say that a refresh has left the old result.
      ...(state.failure && { takenAt: report.comparedAt }),
      summary,
      missing,
      extent: describeExtent(selected, report.changes.length, write),
      ...(choices.tab !== ROWS_TAB && { overview: buildOverview(state, report, selected, context, write) }),
    };
  }

  details(state: MarkState<M>, id: string, { reader, choices }: RowView): Details | undefined {
    if (choices.tab !== ROWS_TAB) return undefined;
    const { view } = this;
    const target = view?.find(id);
    const write = new TableWriter(reader);
    if (!view || !target)
      return buildSourceDetails(state.report?.consumed.filter(({ address }) => toPlaceId(address) === id) ?? [], write);
    const { values, fields } = view.getDecoded(target);
    const { change, group } = target;
    if (!change) return buildGroupDetails(group, fields, write);
    const findings = view.selected?.grouped.flagged.get(change) ?? [];
    return buildChangeDetails(change, { findings, times: getTimes(state), values }, write);
  }

  async exported(_: MarkState<M>, ids: readonly string[]): Promise<ExportedRows> {
    const { view } = this;
    if (this.host.getContext().kept) throw new Failure({ code: "notFound", what: NOT_KEPT });
    if (!view?.selected) return { header: [], lines: [], json: [] };
    return exportChanges(ids, { ...view.selected, coverage: view.report.coverage, readValues: view.readValues }, NEVER);
  }

  async act(action: string, id: string, _: unknown, state: MarkState<M> | undefined, reader: LocaleContext) {
    const { host, view } = this;
    if (action === "mark") return host.mark();
    if (action === "compare") return host.refresh();
    if (action === "saveCheckpoint" || action === "restoreCheckpoint" || action === "restoreAndRunAgain")
      return host.runCommand(action);
    if (action === "saveBaseline") return state?.report?.shapes && host.saveBaseline(state.report.shapes);
    if (action === "stop") return host.current.stop();
    if (action === "places") return host.changePlaces();
    if (action === "include") return host.includePlace();
    if (action === "showAll") return host.narrow({ ...NO_FILTERS, tab: ROWS_TAB });
    if (action === "excludeBusy") {
      const places = host.getContext().busy.map(({ address }) => address);
      return host.excludePlaces(places.filter((place) => id.split(",").includes(toPlaceId(place))));
    }
    if (action === "exclude") {
      const place = state && this.findPlace(state, id);
      return place && host.excludePlaces([place]);
    }
    const finding = view?.selected && indexFindings(view.report, view.selected).get(id);
    if (action === "find" && finding?.searchText) return host.findInWorkspace(finding.searchText);
    if (action === "ignore" && finding) return host.ignoreFinding(finding);
    const target = view?.find(id);
    if (!view || !target || !state) return;
    const { change, group } = target;
    if (action === "showGroup") return host.narrow({ facets: { group: [group.id] } });
    if (action === "find") return host.findInWorkspace(findSearchText(group.group, change));
    if (!change) return;
    if (action !== "diff" && action !== "value") return host.actOnChange(action, change);
    const write = new TableWriter(reader);
    const values = await view.readShown(change, NEVER);
    return host.showDocuments(
      change,
      buildDocuments(change, values, getTimes(state), (message) => write.say(message)),
    );
  }

  /** The place of a row or a warning. */
  private findPlace(state: ShownState, id: string): Address | undefined {
    const target = this.view?.find(id);
    if (target) return target.change?.address ?? findGroupPlace(target.group.group.first, target.group.group.name);
    const sources = state.report?.consumed.map(({ address }) => address) ?? [];
    return [...sources, ...listShownGaps(state).flatMap(({ place }) => place ?? [])].find(
      (one) => toPlaceId(one) === id,
    );
  }

  private addKnownPreview(row: Row, write: TableWriter): Row {
    const change = row.parent === undefined ? undefined : this.view?.find(row.id)?.change;
    const preview = change && this.previews.get(change);
    return change && preview ? addPreview(row, change, preview, write) : row;
  }

  private load(): void {
    const ids = new Set([...this.visible, ...this.rows.slice(0, FIRST_SCREEN).map(({ id }) => id)]);
    this.view?.load([...ids], this.open, () => this.changed.fire()).catch(this.host.report);
  }

  private closeView(): void {
    this.view?.close();
    this.view = undefined;
    this.rows = [];
  }
}

function toMonitorState<M>(snapshot: MarkState<M>): MonitorState<MarkState<M>> {
  const { failure } = snapshot;
  return { status: failure ? "failed" : "done", snapshot, failure };
}

const getTimes = ({ mark, report }: ShownState): SideTimes => ({
  before: mark?.takenAt ?? 0,
  after: report?.comparedAt ?? 0,
});

import assert from "node:assert/strict";
import * as fc from "fast-check";
import type { SessionPool } from "../../../../../../src/connections/session-pool";
import { type Address, formatAddress } from "../../../../../../src/core/address";
import type { SearchHit } from "../../../../../../src/core/contract/search";
import type { Session } from "../../../../../../src/core/contract/system";
import { type Clock, systemClock } from "../../../../../../src/core/deadline";
import { english } from "../../../../../../src/core/text";
import { Sessions } from "../../../../../../src/observer/sessions";
import { parseChannel } from "../../../../../../src/systems/redis/channels/target";
import { TableWriter } from "../../../../../../src/vscode/panels/frame/table-writer";
import { ChannelSearch } from "../../../../../../src/vscode/panels/pages/search/kinds/channel-search";
import { PanelSearch } from "../../../../../../src/vscode/panels/pages/search/reading/panel-search";
import type { PlacesSnapshot } from "../../../../../../src/vscode/panels/pages/search/reading/snapshot";
import { searchView, summarizeHits } from "../../../../../../src/vscode/panels/pages/search/rows/search-view";
import type { SearchChoices } from "../../../../../../src/webview/panel/protocol/search";
import { buildQuery, EVERYTHING } from "../../../../../../src/webview/panel/search/choices";
import { eventually } from "../../../../../support/eventually";
import type { Random } from "../../../../../support/random";
import { say } from "../../../../../support/session";

export const SEED = fc.readConfigureGlobal().seed ?? 1;

/** Live polls more often than in the product, which saves the test most of its time. */
const FAST_CLOCK: Clock = { now: systemClock.now, after: (ms, callback) => systemClock.after(ms / 20, callback) };

/** What the panel has shown at one moment. */
export interface Screen {
  readonly snapshot: PlacesSnapshot;
  /** true: it shows a progress bar and the button Stop */
  readonly isReading: boolean;
  /** the number of steps that were done by then */
  readonly step: number;
  /** the number of records that the server had confirmed when the search began */
  readonly confirmed: number;
}

/** The Search panel without a window. It does what the page does for each control, and keeps all that it has shown. */
export class WatchedPanel {
  readonly screens: Screen[] = [];
  readonly steps: string[] = [];
  choices = EVERYTHING;
  private readonly panel: PanelSearch;
  private confirmed = 0;
  private isPaused = false;
  private isHidden = false;

  constructor(
    session: Session,
    private readonly address: Address,
    private readonly countConfirmed = () => 0,
  ) {
    const run: SessionPool["run"] = (_, signal, call) => call(session, signal);
    const connection: SessionPool["connection"] = () => undefined;
    const Search = parseChannel(address) ? ChannelSearch : PanelSearch;
    this.panel = new Search(new Sessions({ run, connection } as SessionPool), address, () => [], {
      intervalMs: 1_000,
      clock: FAST_CLOCK,
      listener: ({ snapshot, status }) => {
        const { steps, confirmed } = this;
        if (snapshot) this.screens.push({ snapshot, isReading: status === "searching", step: steps.length, confirmed });
      },
    });
  }

  get screen(): Screen {
    return this.screens.at(-1) ?? assert.fail("The panel has shown nothing.");
  }

  search(change: Partial<SearchChoices> = {}): void {
    this.show();
    if (this.isPaused) this.pause(false);
    this.steps.push(`search ${JSON.stringify(change)}`);
    this.choices = { ...this.choices, ...change };
    this.confirmed = this.countConfirmed();
    this.panel.search(buildQuery(this.choices, true));
  }

  more(): void {
    this.show();
    this.steps.push("Load More");
    this.panel.more(formatAddress(this.address));
  }

  pause(paused = !this.isPaused): void {
    this.show();
    this.steps.push(paused ? "pause" : "resume");
    this.isPaused = paused;
    this.panel.set({ paused });
  }

  hide(): void {
    this.steps.push("hide");
    this.isHidden = true;
    this.panel.set({ paused: true, isHidden: true });
  }

  show(): void {
    if (!this.isHidden) return;
    this.steps.push("show");
    this.isHidden = false;
    this.panel.set({ paused: this.isPaused });
    this.panel.search(buildQuery(this.choices, true), true);
  }

  /** Uses one of the controls that do not change what is searched for. */
  useControl(random: Random): void {
    const toggleLive = () => this.search({ live: !this.choices.live });
    const toggleHidden = () => (this.isHidden ? this.show() : this.hide());
    random.pick([toggleLive, toggleLive, toggleHidden, () => this.more(), () => this.pause()])();
  }

  /** Waits until the last search has shown something, and no longer reads. */
  settle(): Promise<void> {
    const begun = this.steps.findLastIndex((step) => step.startsWith("search"));
    const isSettled = () => this.screens.length > 0 && this.screen.step > begun && !this.screen.isReading;
    return eventually("the end of reading", () => this.isPaused || this.isHidden || isSettled());
  }

  /** Waits for a row, and clicks Continue if the search has failed. */
  waitFor(isWanted: (hit: SearchHit) => boolean): Promise<void> {
    return eventually(`a row, after ${this.steps.join(", ")}`, () => {
      const { hits = [], places = [] } = this.screens.at(-1)?.snapshot ?? {};
      if (places[0]?.failure) this.more();
      return hits.some(isWanted);
    });
  }

  /** The message of a failed assertion. */
  private describe({ snapshot, step }: Screen, problem: string): string {
    const said = `“${say(summarizeHits(snapshot))}” “${readWarning(snapshot)}”`;
    return `${problem} under ${said}. Seed ${SEED}: ${this.steps.slice(0, step).join(", ")}`;
  }

  /** Asserts that each screen has admitted its holes: in its title, in a warning, and in its chart. */
  async assertHolesShown(listHoles: (screen: Screen) => readonly Hole[]): Promise<void> {
    const withHoles = this.screens
      .map((screen) => ({ screen, holes: listHoles(screen) }))
      .filter(({ holes }) => holes.length);
    for (const { screen, holes } of withHoles) {
      const problem = this.describe(screen, `${holes.length} matches from ${holes[0]?.name} on are missing`);
      assert.doesNotMatch(say(summarizeHits(screen.snapshot)), /Newest|Oldest/, problem);
      assert.ok(screen.isReading || readWarning(screen.snapshot), problem);
    }
    for (const { screen, holes } of withHoles) {
      const times = screen.snapshot.hits.flatMap(({ time }) => time ?? []);
      const chart = (await searchView(screen.snapshot, times, new TableWriter(english()), () => "")).times;
      if (!chart) continue;
      const toBar = (time: number) => Math.floor((time - chart.from) / chart.step);
      const unmarked = holes.find(
        ({ from, to }) => !chart.partial?.some((bar) => toBar(from) <= bar && bar <= toBar(to)),
      );
      assert.ok(!unmarked, this.describe(screen, `The chart shows ${unmarked?.name} as a pause`));
    }
  }

  dispose(): void {
    this.panel.dispose();
  }
}

/** A missing match, with the earliest and the latest time at which the chart may mark it. */
export interface Hole {
  readonly name: string;
  readonly from: number;
  readonly to: number;
}

export const readWarning = ({ places }: PlacesSnapshot): string => say(places[0]?.why);

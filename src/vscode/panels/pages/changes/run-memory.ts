import { LAST_RESULT_KEY } from "../../../../connections/stored";
import { connectionAddress, containsAddress, parseAddress } from "../../../../core/address";
import { pause } from "../../../../core/deadline";
import { formatPlace } from "../../../../core/wording/place-names";
import type { JudgedReport } from "../../../../features/changes/judge";
import type { Mark } from "../../../../features/changes/mark";
import { BusyWatch } from "../../../../features/changes/runs/busy-watch";
import type { CurrentMark } from "../../../../features/changes/runs/current-mark";
import {
  type LastResult,
  type NamedRun,
  readLastResult,
  toLastResult,
} from "../../../../features/changes/runs/last-result";
import { findSystem } from "../../../../systems/index";
import { localize } from "../../../localize";
import { report } from "../../../notifications";
import { settings } from "../../../settings";
import type { FeatureHost } from "../../frame/context";
import { canSaveCheckpoint } from "./checkpoint-offers";
import type { RunContext } from "./run-context";

/** What outlasts a comparison: its result for after a reload, and which places keep changing without a run. */
export class RunMemory {
  readonly busy = new BusyWatch((ms, signal) => pause(ms, signal).catch(() => {}));
  private kept: LastResult | undefined;
  private readonly stored = new WeakSet<JudgedReport>();

  constructor(
    private readonly host: FeatureHost,
    private readonly current: CurrentMark,
    private readonly getRun: (mark: Mark | undefined) => NamedRun | undefined,
  ) {
    this.kept = readLastResult(host.extension.workspaceState.get(LAST_RESULT_KEY));
    current.onDidChange(() => this.follow());
  }

  get context(): RunContext {
    const { observer } = this.host.services;
    const { state, excludedPlaces } = this.current;
    const { mark } = state;
    const kept = state.phase === "none" ? this.kept : undefined;
    const places = mark?.places ?? kept?.places.flatMap((place) => parseAddress(place) ?? []) ?? [];
    const systems = places.flatMap((place) => findSystem(observer.connection(place)?.system ?? "")?.title ?? []);
    return {
      run: kept?.run ?? this.getRun(mark),
      kept,
      systems: [...new Set(systems)],
      canRestore: canSaveCheckpoint(observer, places),
      busy: (mark ? this.busy.list(mark) : []).filter(
        ({ address }) => !excludedPlaces.some((place) => containsAddress(place, address)),
      ),
      excluded: excludedPlaces
        .filter((one) => places.some((place) => containsAddress(place, one) || containsAddress(one, place)))
        .map((place) => formatPlace(place) + (place.path.at(-1) === "" ? "*" : "")),
    };
  }

  /** Watches the places of a finished comparison, unless its program is known to be running, or they are production. */
  watchAfterRun(): void {
    const { mark, report: result, isPaused, hasEnded, phase } = this.current.state;
    if (phase !== "marked" || !mark || !result || isPaused || (this.getRun(mark) && !hasEnded)) return;
    // Whoever has turned following off wants no reads that were not asked for.
    if (!settings.followsServer(false)) return;
    if (mark.places.some(({ profile }) => this.host.services.profiles.byId(profile)?.production)) return;
    const { observer } = this.host.services;
    // Another read would open a connection that the user has just closed.
    const stopListening = observer.onDidChangeState((connection) => {
      const isMarked = mark.places.some((place) => containsAddress(connectionAddress(connection), place));
      if (isMarked && observer.state(connection).state === "closed") this.busy.stop();
    });
    this.busy.watch(mark, result.changes).catch(this.reportError).finally(stopListening);
  }

  forget(): void {
    this.kept = undefined;
    this.store(undefined);
  }

  private follow(): void {
    const { state } = this.current;
    if (state.phase !== "marked") this.busy.stop();
    if (!state.report || this.stored.has(state.report)) return;
    this.stored.add(state.report);
    const result = toLastResult(state, this.getRun(state.mark), localize);
    if (result) this.store(result);
  }

  private store(result: LastResult | undefined): void {
    this.host.extension.workspaceState.update(LAST_RESULT_KEY, result).then(undefined, this.reportError);
  }

  private readonly reportError = (error: unknown): void => void report(error, this.host.services.log);
}

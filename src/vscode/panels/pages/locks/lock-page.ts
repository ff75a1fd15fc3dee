// What Lock Status shows: the monitor's sample, and the connection's recording.
import type { Address } from "../../../../core/address";
import { text } from "../../../../core/text";
import type { LockFinding } from "../../../../features/locks/recording/snapshot";
import { SampledHolds } from "../../../../features/locks/sampled-holds";
import type { LockSnapshot } from "../../../../features/locks/snapshot";
import type { MonitorState, SubscribeOptions, Subscription } from "../../../../features/subscription";
import type { LockRecordings, RecordingState } from "../../../../observer/monitors/lock-recordings";
import { type LockService, locksById } from "../../../../observer/monitors/lock-service";
import type { InitialChoices } from "../../frame/kind";

export const NOW_TAB = "now";
export const RECORDING_TAB = "recording";

/** Starts a recording unless one is running, and shows it at the row's lock. */
export const RECORD = "record";
export const STOP = "stop";
export const SHOW_RECORDING = "showRecording";
export const FIND_CLIENTS = { id: RECORD, label: text("Find Holder and Waiters") };
export const FIND = { id: "find", label: text("Find in Workspace"), icon: "search" };

export const UNFILTERED = {
  filter: "",
  facets: { state: [], type: [], holder: [], database: [] },
} as const satisfies InitialChoices;

export interface LockPage {
  /** Absent until the first sample. A recording does not wait for it. */
  readonly now?: LockSnapshot;
  readonly recorded?: RecordingState;
  readonly holds: SampledHolds;
}

/** The findings that bear on the present. Those of a stopped recording are only in its own tab. */
export const listCurrentFindings = ({ now, recorded }: Partial<LockPage> = {}): readonly LockFinding[] =>
  (recorded?.isRunning ? recorded.recording.findings : now?.findings) ?? [];

interface PageSources extends Pick<LockService, "subscribe"> {
  readonly recordings: Pick<LockRecordings, "current" | "onDidChange">;
}

/** Pausing or ending the subscription concerns only the samples. It neither starts nor stops a recording. */
export function subscribeToPage(
  service: PageSources,
  connection: Address,
  options: SubscribeOptions<LockPage>,
): Subscription<LockPage> {
  let { intervalMs } = options;
  let visibleRows: readonly string[] = [];
  let page: LockPage = { holds: new SampledHolds() };
  let state: MonitorState<LockPage> = { status: "waiting" };

  function noteHolds({ now, holds }: LockPage): void {
    if (!now) return;
    for (const lock of visibleRows.flatMap((id) => locksById(now).get(id) ?? []))
      holds.add(lock, now.takenAt, intervalMs);
  }

  function update(sampled: MonitorState<LockSnapshot>): void {
    const now = sampled.snapshot;
    const recorded = service.recordings.current(connection);
    // The monitor withdraws its snapshot when the connection gets other servers.
    if (now !== page.now || recorded !== page.recorded)
      page = { now, recorded, holds: now ? page.holds : new SampledHolds() };
    noteHolds(page);
    state = { ...sampled, snapshot: now || recorded ? page : undefined };
    options.listener(state);
  }

  const samples = service.subscribe(connection, { ...options, listener: update });
  const stopListening = service.recordings.onDidChange(() => update(samples.state));
  return {
    ...samples,
    get state() {
      return state;
    },
    set(changed) {
      intervalMs = changed.intervalMs ?? intervalMs;
      samples.set(changed);
    },
    setVisibleRows(ids) {
      visibleRows = ids;
      noteHolds(page);
      samples.setVisibleRows(ids);
    },
    dispose() {
      stopListening();
      samples.dispose();
    },
  };
}

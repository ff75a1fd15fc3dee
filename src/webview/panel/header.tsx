import { IconButton } from "../shared/controls";
import { Icon } from "../shared/icons";
import type { MenuItem } from "../shared/menu";
import { PageHeader } from "../shared/page-header";
import { fill } from "../shared/text";
import { Ticking } from "./cell";
import { moment } from "./format";
import { usePanel } from "./hooks";
import type { LinesProps, PanelProps } from "./model";
import { EVERYTHING } from "./search/choices";

/** The heading of a panel, with the controls that all panels share: the state of the updates, and the “…” menu. */
export function Header({ rowItems, ...props }: LinesProps & { readonly rowItems?: readonly MenuItem[] }) {
  const { model, frame } = props;
  const { words, recording } = frame;
  return (
    <PageHeader
      heading={frame.heading}
      tabs={frame.tabs}
      more={{ label: words.more, items: [...(rowItems ?? listRowItems(props)), ...listSettings(props)] }}
      drawTime={(time) => ("until" in time ? <Ticking at={time.until} /> : <Ticking at={time.since} up isRough />)}
      onAction={(action) => model.act(action, "")}
      onTab={(tab) => model.selectTab(tab)}
    >
      {frame.body === "fields" ? (
        <FieldsControls {...props} />
      ) : frame.updates === "pushed" ? null : (
        <UpdateControls {...props} />
      )}
      {recording ? (
        <span class="recording" title={recording.title}>
          <Icon name="record" />
          {recording.label}
        </span>
      ) : null}
    </PageHeader>
  );
}

/** Fields has its own button that stops it, and follows nothing. */
function FieldsControls({ model, state: { taken }, frame: { words } }: PanelProps) {
  const panel = usePanel();
  const at = taken?.fieldsView?.state === "reading" ? undefined : taken?.at;
  return (
    <>
      {at === undefined ? null : <span class="status">{fill(words.taken, moment(at, panel, Date.now()))}</span>}
      <IconButton icon="refresh" label={words.now} onPress={() => model.post({ type: "now" })} />
    </>
  );
}

function UpdateControls({ model, state, frame }: PanelProps) {
  const { words, updates } = frame;
  const searches = frame.filtering === "search";
  const { paused } = state.choices;
  // A running search has its Stop button.
  const canPause = paused || !updates || state.status.state === (searches ? "live" : "searching");
  return (
    <>
      <StatusLine model={model} state={state} frame={frame} />
      {searches ? <LiveSwitch model={model} state={state} frame={frame} /> : null}
      {canPause ? (
        <IconButton
          icon={paused ? "play" : "debug-pause"}
          label={paused ? words.goOn : words.pause}
          onPress={() => model.choose({ paused: !paused })}
        />
      ) : null}
      {searches ? null : <IconButton icon="refresh" label={words.now} onPress={() => model.post({ type: "now" })} />}
    </>
  );
}

/** What can be done with all rows of the table. */
function listRowItems({ model, state: { taken, checked }, frame, lines }: LinesProps): readonly MenuItem[] {
  if (taken?.sections || taken?.overview?.isWholePage) return [];
  const { words, allActions = [] } = frame;
  const groups = taken?.search?.groups?.groups ?? taken?.fieldsView?.rows.map(({ path }) => ({ id: path }));
  const rows = () => (groups ?? lines.map(({ row }) => row)).map(({ id }) => id);
  const send = (type: "copy" | "export") => () => {
    const selected = rows().filter((id) => checked?.has(id));
    model.post(selected.length ? { type, rows: selected } : { type, rows: rows(), isWhole: true });
  };
  return [
    ...(groups ? [] : allActions).map((action) => ({
      ...action,
      onPick: () => model.post({ type: "actionOnAll", action: action.id, rows: rows() }),
    })),
    { id: "copy", label: words.copyRows, icon: "copy", startsGroup: true, onPick: send("copy") },
    { id: "export", label: words.exportRows, icon: "export", onPick: send("export") },
  ];
}

function listSettings({
  model,
  state: { choices },
  frame: { words, updates, intervals },
}: PanelProps): readonly MenuItem[] {
  const { utc, intervalMs } = choices;
  const current = updates ? undefined : intervals.find(({ ms }) => ms === intervalMs);
  const items = intervals.map(({ ms, label }) => ({
    id: `${ms}`,
    label,
    isChecked: ms === intervalMs,
    onPick: () => model.choose({ intervalMs: ms }),
  }));
  return [
    { id: "utc", label: words.inUtc, isChecked: utc, startsGroup: true, onPick: () => model.choose({ utc: !utc }) },
    ...(current ? [{ id: "interval", label: `${fill(words.interval, current.label)}…`, icon: "clock", items }] : []),
  ];
}

const ICONS = {
  waiting: "clock",
  live: "live",
  paused: "debug-pause",
  backingOff: "clock",
  failed: "error",
  notRunning: "clock",
  searching: "search",
} as const;

/** The state of the updates. Data that does not follow the server says how old it is. */
function StatusLine({ state: { status, taken, choices }, frame }: PanelProps) {
  const panel = usePanel();
  const { words } = panel;
  const { state, nextAt } = status;
  // The switch and the progress of a search show its other states.
  const showsState = state !== "done" && (frame.filtering !== "search" || choices.paused);
  const asOf = taken?.at === undefined ? undefined : fill(words.taken, moment(taken.at, panel, Date.now()));
  const isLate = nextAt !== undefined && (state === "backingOff" || state === "failed");
  return (
    <span class={`status status-${state}`} title={asOf}>
      {showsState ? <Icon name={ICONS[state]} /> : null}
      {showsState ? words[status.isServerPaused ? "serverPaused" : state] : null}
      {asOf && state !== "live" && state !== "searching" ? <span class="status-time">{asOf}</span> : null}
      {panel.utc ? <span>{words.utc}</span> : null}
      {isLate ? <Ticking at={nextAt} say={(duration) => fill(words.nextIn, duration)} /> : null}
    </span>
  );
}

/** The buttons in the header that keep a search current: Live, and beside it Notify on Match or Refresh Now. */
function LiveSwitch({ model, state, frame }: PanelProps) {
  const { words, search: { profiler, withoutLive } = {} } = frame;
  const { search = EVERYTHING, notifies = false, paused } = state.choices;
  const { live, count } = search;
  const isFollowing = live && !paused;
  const liveIcon = state.status.problem ? "clock" : "live";
  return (
    <>
      {(count && !profiler) || (withoutLive && !live) ? null : (
        <button
          type="button"
          class="text-button"
          aria-pressed={isFollowing}
          onClick={() => (live && paused ? model.choose({ paused: false }) : model.search({ ...search, live: !live }))}
        >
          <Icon name={isFollowing ? liveIcon : "play"} />
          {words.live}
        </button>
      )}
      {live && !withoutLive && !profiler ? (
        <button
          type="button"
          class="icon-button notify"
          aria-label={words.notify}
          aria-pressed={notifies}
          title={`${words.notify}\n${words.notifyHelp}`}
          onClick={() => model.choose({ notifies: !notifies })}
        >
          <Icon name="bell" />
        </button>
      ) : null}
      {live || profiler ? null : <IconButton icon="refresh" label={words.now} onPress={() => model.search()} />}
    </>
  );
}

import { useState } from "preact/hooks";
import { FilterBox, Icon, IconButton, MoreButton } from "../shared/controls";
import { figure, fill } from "../shared/text";
import { Ticking } from "./cell";
import { FacetMenu } from "./facets";
import { moment } from "./format";
import { usePanel } from "./hooks";
import type { Line } from "./lines";
import type { PanelModel, PanelState } from "./model";
import { OverviewSection } from "./overview";
import type { Frame, Scan, Status } from "./protocol/messages";
import type { Sentence } from "./protocol/sections";
import { SearchBar } from "./search/search-bar";
import { SearchProgress } from "./search/search-progress";
import { TrailingLink } from "./trailing-link";

export interface HeaderProps {
  readonly model: PanelModel;
  readonly state: PanelState;
  readonly frame: Frame;
  /** what the table shows: what is copied and exported */
  readonly lines: readonly Line[];
}

export function Header({ model, state, frame, lines }: HeaderProps) {
  const { words } = usePanel();
  const { choices, taken, status } = state;
  const { filter, paused, utc, intervalMs } = choices;
  const narrow = (to: string, isTyping: boolean) => model.choose({ filter: to }, isTyping);
  const facets = taken?.facets ?? [];
  // A running search has its Stop button.
  const isRunning = status.state === (frame.searches ? "live" : "searching");
  const canPause = paused || !frame.readsOnce || isRunning;
  // Buttons that come and go with the text to find must not move its box.
  const buttons = frame.toolbar?.map(({ id, icon, label }) => (
    <button
      key={id}
      type="button"
      class="text-button"
      onClick={() => model.post({ type: "action", action: id, row: "" })}
    >
      {icon ? <Icon name={icon} /> : null}
      {label}
    </button>
  ));
  const end = (
    <div class="tools-end">
      {frame.readsOnce ? null : (
        <select
          aria-label={words.interval}
          title={words.interval}
          value={intervalMs}
          onChange={(event) => model.choose({ intervalMs: Number(event.currentTarget.value) })}
        >
          {frame.intervals.map(({ ms, label }) => (
            <option key={ms} value={ms}>
              {label}
            </option>
          ))}
        </select>
      )}
      {canPause ? (
        <IconButton
          icon={paused ? "play" : "debug-pause"}
          label={paused ? words.goOn : words.pause}
          onPress={() => model.choose({ paused: !paused })}
        />
      ) : null}
      {frame.searches ? null : (
        <IconButton icon="refresh" label={words.now} onPress={() => model.post({ type: "now" })} />
      )}
      {frame.isGrouped ? null : <ZoneSwitch utc={utc} onSwitch={() => model.choose({ utc: !utc })} />}
      <MoreMenu model={model} state={state} frame={frame} lines={lines} />
    </div>
  );
  const facetMenus = facets.map((facet) => (
    <FacetMenu
      key={facet.id}
      facet={facet}
      chosen={choices.facets[facet.id] ?? []}
      onChoose={(values) => model.choose({ facets: { ...choices.facets, [facet.id]: values } })}
    />
  ));
  const summary = taken?.summary ?? frame.title;
  if (frame.searches) {
    // The buttons and the progress of a search show its other states.
    const showsState = paused || status.state === "waiting" || status.state === "searching";
    return (
      <header>
        <SearchBar model={model} state={state}>
          {end}
        </SearchBar>
        <SearchProgress model={model} summary={summary} search={taken?.search}>
          {facetMenus}
          {choices.search?.live && !frame.withoutLive && !frame.profiler ? (
            <NotifySwitch model={model} isOn={choices.notifies === true} />
          ) : null}
          <StatusLine status={status} takenAt={taken?.at} showsState={showsState} />
        </SearchProgress>
      </header>
    );
  }
  const overview = taken?.overview;
  const heading = (
    <>
      <div class="summary">
        <h1>{summary}</h1>
        {taken?.scan ? <ScanLine scan={taken.scan} /> : null}
        <StatusLine status={status} takenAt={taken?.at} showsState={!overview} />
      </div>
      {overview ? <OverviewSection model={model} overview={overview} chosen={choices.facets} /> : null}
    </>
  );
  if (overview?.button) return <header>{heading}</header>;
  return (
    <header class={overview && "report"}>
      {heading}
      <div class="tools" role="toolbar" aria-label={frame.title}>
        {frame.finds || frame.isGrouped ? null : buttons}
        <FilterBox
          value={filter}
          words={words}
          onChange={narrow}
          onKeyDown={(event) => {
            if (event.key !== "Escape" || filter === "") return;
            narrow("", false);
            event.stopPropagation();
          }}
        />
        {frame.views ? (
          <select
            aria-label={words.view}
            title={words.view}
            value={choices.view ?? frame.views[0]?.id}
            onChange={(event) => model.choose({ view: event.currentTarget.value })}
          >
            {frame.views.map(({ id, label }) => (
              <option key={id} value={id}>
                {label}
              </option>
            ))}
          </select>
        ) : null}
        {facetMenus}
        {frame.finds || frame.isGrouped ? buttons : null}
        {end}
      </div>
    </header>
  );
}

function NotifySwitch({ model, isOn }: { readonly model: PanelModel; readonly isOn: boolean }) {
  const { words } = usePanel();
  return (
    <button
      type="button"
      class="text-button notify"
      aria-pressed={isOn}
      title={words.notifyHelp}
      onClick={() => model.choose({ notifies: !isOn })}
    >
      <Icon name="bell" />
      {words.notify}
    </button>
  );
}

/** The progress of the scan, and the time since the last complete one. */
function ScanLine({ scan: { text, complete } }: { readonly scan: Scan }) {
  return (
    <span class="muted scan">
      {text}
      {complete ? <Ticking at={complete.at} up say={(duration) => ` ${fill(complete.text, duration)}`} /> : null}
    </span>
  );
}

function ZoneSwitch({ utc, onSwitch }: { readonly utc: boolean; readonly onSwitch: () => void }) {
  const { words } = usePanel();
  const zone = utc ? words.utc : words.local;
  return (
    <button
      type="button"
      class="text-button"
      aria-label={fill(words.timeZone, zone)}
      title={fill(words.timeZone, zone)}
      onClick={onSwitch}
    >
      <Icon name="clock" />
      {zone}
    </button>
  );
}

/** What can be done with all rows of the table. */
function MoreMenu({ model, state, frame, lines }: HeaderProps) {
  const { words } = usePanel();
  const groups = state.taken?.search?.groups?.groups;
  const allActions = groups ? [] : (frame.allActions ?? []);
  const rows = () => (groups ?? lines.map(({ row }) => row)).map(({ id }) => id);
  const send = (type: "copy" | "export", format: "csv" | "json") => () => model.post({ type, format, rows: rows() });
  const items = [
    ...allActions.map((action) => ({
      ...action,
      onPick: () => model.post({ type: "actionOnAll", action: action.id, rows: rows() }),
    })),
    { id: "copyCsv", label: words.copyCsv, icon: "copy", onPick: send("copy", "csv") },
    { id: "copyJson", label: words.copyJson, icon: "copy", onPick: send("copy", "json") },
    { id: "exportCsv", label: words.exportCsv, icon: "export", onPick: send("export", "csv") },
    { id: "exportJson", label: words.exportJson, icon: "export", onPick: send("export", "json") },
  ];
  return <MoreButton label={words.more} items={items} />;
}

interface StatusLineProps {
  readonly status: Status;
  /** milliseconds since 1970 of what is shown; absent: nothing yet */
  readonly takenAt?: number;
  /** false: only the time */
  readonly showsState?: boolean;
}

const ICONS = {
  waiting: "clock",
  live: "live",
  paused: "debug-pause",
  backingOff: "clock",
  failed: "error",
  searching: "search",
  done: "ok",
} as const;

/** The state of the updates, the time of the data, and the next attempt if it is delayed. */
function StatusLine({ status: { state, nextAt }, takenAt, showsState = true }: StatusLineProps) {
  const panel = usePanel();
  const { words } = panel;
  const late = nextAt !== undefined && (state === "backingOff" || state === "failed");
  return (
    <span class={`status status-${state}`}>
      {showsState ? <Icon name={ICONS[state]} /> : null}
      {showsState ? words[state] : null}
      {takenAt === undefined ? null : (
        <span class="muted" title={fill(words.taken, moment(takenAt, panel, Date.now()))}>
          {moment(takenAt, panel, Date.now())}
          {panel.utc ? ` ${words.utc}` : ""}
        </span>
      )}
      {late ? (
        <span class="muted">
          <Ticking at={nextAt} say={(duration) => fill(words.nextIn, duration)} />
        </span>
      ) : null}
    </span>
  );
}

interface ProblemStripProps {
  readonly status: Status;
  /** of what is shown below */
  readonly takenAt?: number;
  readonly onRetry: () => void;
  readonly onAction: (action: string, row: string) => void;
}

/** The failure of the last refresh. The element is always present, so that screen readers announce its content. */
export function ProblemStrip({ status: { problem, state }, takenAt, onRetry, onAction }: ProblemStripProps) {
  const panel = usePanel();
  const { words } = panel;
  return (
    <div role="status" class="strips">
      {problem ? (
        <div class={`strip strip-${state === "failed" ? "error" : "warning"}`}>
          <Icon name={state === "failed" ? "error" : "warning"} />
          <p>
            <strong>{problem.what}</strong> {problem.why} {problem.fix}{" "}
            {takenAt === undefined ? null : fill(words.lastGood, moment(takenAt, panel, Date.now()))}
            <TrailingLink link={problem.link} onAction={onAction} />
          </p>
          <button type="button" class="button" onClick={onRetry}>
            {words.retry}
          </button>
        </div>
      ) : null}
    </div>
  );
}

interface MissingStripProps {
  readonly missing: readonly Sentence[];
  readonly onAction: (action: string, row: string) => void;
}

/** How many parts of the data are missing, and on request which and why. */
export function MissingStrip({ missing, onAction }: MissingStripProps) {
  const { words, locale } = usePanel();
  const [open, setOpen] = useState(false);
  if (missing.length === 0) return null;
  return (
    <div class="strip strip-warning">
      <Icon name="warning" />
      <div>
        <button type="button" class="link" aria-expanded={open} onClick={() => setOpen(!open)}>
          <Icon name={open ? "chevron-down" : "chevron-right"} />
          {fill(missing.length === 1 ? words.oneWarning : words.warnings, figure(missing.length, locale))}
        </button>
        {open ? (
          <ul>
            {missing.map(({ text, link }) => (
              <li key={text}>
                {text}
                <TrailingLink link={link} onAction={onAction} />
              </li>
            ))}
          </ul>
        ) : null}
      </div>
    </div>
  );
}

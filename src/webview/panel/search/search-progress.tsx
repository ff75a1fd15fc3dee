import { useRef, useState } from "preact/hooks";
import { Icon } from "../../shared/controls";
import { figure } from "../../shared/text";
import { moment, tick } from "../format";
import { usePanel } from "../hooks";
import type { PanelModel } from "../model";
import type { SearchedLocation, SearchView } from "../protocol";
import { EVERYTHING } from "./choices";

interface ProgressProps {
  readonly model: PanelModel;
  readonly search: SearchView;
}

/** What was read in each place, why the search has stopped, and the way on. */
export function SearchProgress({ model, search: { locations, speed, hidden, times, isExpression } }: ProgressProps) {
  return (
    <>
      {isExpression ? <ConditionHint model={model} /> : null}
      {times ? <Histogram model={model} times={times} /> : null}
      <ul class="search-progress">
        {locations.map((location) => (
          <LocationLine
            key={location.id}
            location={location}
            name={locations.length > 1 ? location.label : undefined}
            onContinue={() => model.post({ type: "more", location: location.id })}
          />
        ))}
      </ul>
      {speed || hidden ? <p class="tools muted">{[speed, hidden].filter(Boolean).join(" · ")}</p> : null}
    </>
  );
}

function ConditionHint({ model }: { readonly model: PanelModel }) {
  const { words } = usePanel();
  const run = () => {
    const { search = EVERYTHING } = model.state.choices;
    model.search({ ...search, text: "", conditions: [...new Set([...search.conditions, search.text.trim()])] });
  };
  return (
    <p class="tools">
      <Icon name="info" />
      {words.asCondition}
      <button type="button" class="link" onClick={run}>
        {words.runAsCondition}
      </button>
    </p>
  );
}

interface LocationLineProps {
  readonly location: SearchedLocation;
  /** absent if there is only one place */
  readonly name?: string;
  readonly onContinue: () => void;
}

const ICONS = { searching: "search", enough: "info", paused: "info", complete: "ok", failed: "error" } as const;

function LocationLine({ location, name, onContinue }: LocationLineProps) {
  const { words } = usePanel();
  const { state, text, progress, why, canContinue } = location;
  const label = state === "enough" ? words.loadMore : words.searchOn;
  return (
    <li class="tools">
      <Icon name={state === "paused" && !canContinue ? "warning" : ICONS[state]} />
      {name ? <strong>{name}</strong> : null}
      <span class="muted">{text && why ? `${text} ·` : text}</span>
      {progress === undefined || state !== "searching" ? null : <progress value={progress} aria-label={text} />}
      {why ? <span>{why}</span> : null}
      {canContinue ? (
        <button type="button" class="button secondary" aria-label={name && `${label}: ${name}`} onClick={onContinue}>
          {label}
        </button>
      ) : null}
    </li>
  );
}

interface HistogramProps {
  readonly model: PanelModel;
  readonly times: NonNullable<SearchView["times"]>;
}

/** Records by time. Dragging over it narrows the search to that time. */
function Histogram({ model, times: { from, step, counts } }: HistogramProps) {
  const panel = usePanel();
  const { words, locale } = panel;
  const [drag, setDrag] = useState<readonly [number, number]>();
  const box = useRef<SVGSVGElement>(null);
  const max = Math.max(1, ...counts);
  const barTime = (bar: number) => from + bar * step;
  const barAt = ({ clientX }: PointerEvent): number => {
    const { left = 0, width = 1 } = box.current?.getBoundingClientRect() ?? {};
    return Math.max(0, Math.min(counts.length - 1, Math.floor(((clientX - left) / width) * counts.length)));
  };
  const narrow = () => {
    setDrag(undefined);
    if (!drag) return;
    const [first, last] = [Math.min(...drag), Math.max(...drag)];
    const { choices } = model.state;
    const at = (time: number) => ({ kind: "time", at: wallTime(time, choices.utc) }) as const;
    model.search({ ...(choices.search ?? EVERYTHING), from: at(barTime(first)), to: at(barTime(last + 1)) });
  };
  return (
    <figure class="histogram">
      <svg
        ref={box}
        viewBox={`0 0 ${counts.length} 1`}
        preserveAspectRatio="none"
        role="img"
        aria-label={words.histogram}
        onPointerDown={(event) => {
          event.currentTarget.setPointerCapture(event.pointerId);
          setDrag([barAt(event), barAt(event)]);
        }}
        onPointerMove={(event) => drag && setDrag([drag[0], barAt(event)])}
        onPointerUp={narrow}
      >
        {drag ? <rect class="brush" x={Math.min(...drag)} width={Math.abs(drag[1] - drag[0]) + 1} height="1" /> : null}
        {counts.map((count, bar) => (
          <rect key={barTime(bar)} x={bar + 0.1} y={1 - count / max} width="0.8" height={count / max}>
            <title>{`${tick(barTime(bar), panel, step)}: ${figure(count, locale)}`}</title>
          </rect>
        ))}
      </svg>
      <figcaption class="muted">
        <span>{moment(from, panel, Date.now())}</span>
        {/* Relative to the beginning, so that it has its date if that is another day. */}
        <span>{moment(barTime(counts.length), panel, from)}</span>
      </figcaption>
    </figure>
  );
}

/** With its offset, since a local time occurs twice when clocks go back. */
function wallTime(time: number, utc: boolean): string {
  const behind = utc ? 0 : new Date(time).getTimezoneOffset() * 60_000;
  const offset = `${behind > 0 ? "-" : "+"}${new Date(Math.abs(behind)).toISOString().slice(11, 16)}`;
  return new Date(time - behind).toISOString().replace(/(\.000)?Z/, behind ? offset : "Z");
}

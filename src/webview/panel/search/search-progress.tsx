import type { ComponentChildren } from "preact";
import { useRef, useState } from "preact/hooks";
import { Icon } from "../../shared/icons";
import { figure, fill } from "../../shared/text";
import { moment, tick } from "../format";
import { usePanel } from "../hooks";
import type { PanelModel } from "../model";
import type { SearchedPlace, SearchView } from "../protocol/search";
import { TrailingLink } from "../trailing-link";
import type { Words } from "../words";
import { EVERYTHING } from "./choices";

interface ProgressProps {
  readonly model: PanelModel;
  /** "9 results" */
  readonly summary: string;
  /** absent until the search has begun */
  readonly search: SearchView | undefined;
  /** what stands at the end of the status line */
  readonly children: ComponentChildren;
}

const isComplete = ({ state, why }: SearchedPlace): boolean => state === "complete" && !why;

/**
 * The status line: what was found and read, and how to continue. It keeps its height during a search, so that the rows
 * stay under the pointer; what appears meanwhile is in `SearchNotes`.
 */
export function SearchProgress({ model, summary, search, children }: ProgressProps) {
  const { words, locale } = usePanel();
  const [isExpanded, setExpanded] = useState(false);
  const { places = [], speed, hidden, hint, isExpression } = search ?? {};
  const only = places.length === 1 ? places[0] : undefined;
  const hasSeveral = places.length > 1;
  const [complete, all] = [figure(places.filter(isComplete).length, locale), figure(places.length, locale)];
  const searched = complete === all ? fill(words.searchedAll, all) : fill(words.searchedSome, complete, all);
  const questions = hasSeveral ? listTraceQuestions(places, words) : [];
  const searchValues = () => {
    for (const { id } of questions) model.post({ type: "more", place: id });
  };
  return (
    <>
      <div class={`tools search-status ${hasSeveral ? "several" : only?.state === "searching" ? "running" : ""}`}>
        <div class="search-state">
          {only && needsAttention(only) ? <Icon name={chooseIcon(only)} /> : null}
          <h1>{summary}</h1>
          {only ? <PlaceProgress model={model} place={only} /> : null}
          {hasSeveral ? (
            <button
              type="button"
              class="link"
              title={searched}
              aria-expanded={isExpanded}
              onClick={() => setExpanded(!isExpanded)}
            >
              <Icon name={isExpanded ? "chevron-down" : "chevron-right"} />
              <span class="text">{searched}</span>
            </button>
          ) : null}
          {questions.length ? (
            <button
              type="button"
              class="button"
              title={questions.map(({ label, why }) => `${label} · ${why}`).join("\n")}
              onClick={searchValues}
            >
              {words.searchValues}
            </button>
          ) : null}
          {hidden ? <span class="muted">{` · ${hidden}`}</span> : null}
          {speed ? <span class="muted speed">{` · ${speed}`}</span> : null}
        </div>
        <div class="tools-end">{children}</div>
      </div>
      {hasSeveral && isExpanded ? <PlaceList model={model} places={places} /> : null}
      {hint ? (
        <p class="tools" role="status">
          <Icon name="info" />
          {hint}
        </p>
      ) : null}
      {isExpression ? <ConditionHint model={model} /> : null}
    </>
  );
}

/** Below the table: the places that have stopped early or skipped something, and the chart. */
export function SearchNotes({ model, search }: Pick<ProgressProps, "model" | "search">) {
  const { words } = usePanel();
  const { places = [], times } = search ?? {};
  const stopped = places.filter(({ why, canContinue, traceAt }) => traceAt === undefined && (why || canContinue));
  const listed = places.length > 1 ? [...listTraceQuestions(places, words), ...stopped] : [];
  return (
    <>
      {listed.length ? <PlaceList model={model} places={listed.map((place) => ({ ...place, text: "" }))} /> : null}
      {times ? <Histogram model={model} times={times} /> : null}
    </>
  );
}

/** One entry for each connection that waits for permission to read values. */
function listTraceQuestions(places: readonly SearchedPlace[], words: Words): readonly SearchedPlace[] {
  const questions = new Map<string, SearchedPlace>();
  for (const place of places) {
    const { traceAt: label } = place;
    if (label !== undefined)
      questions.set(label, questions.has(label) ? { ...place, label, why: words.namesOnly } : place);
  }
  return [...questions.values()];
}

const PlaceList = ({ model, places }: Pick<ProgressProps, "model"> & Pick<SearchView, "places">) => (
  <ul class="search-progress">
    {places.map((place) => (
      <li key={place.id} class="search-state">
        <Icon name={chooseIcon(place)} />
        <strong>{place.label}</strong>
        <PlaceProgress model={model} place={place} isNamed />
      </li>
    ))}
  </ul>
);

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

const ICONS = { searching: "search", enough: "info", paused: "info", complete: "ok", failed: "error" } as const;

const needsAttention = ({ state, why }: SearchedPlace): boolean => state === "paused" || why !== undefined;

/** A gap that continuing would not close is a warning. */
const chooseIcon = (place: SearchedPlace): string =>
  needsAttention(place) && !place.canContinue ? "warning" : ICONS[place.state];

interface PlaceProps {
  readonly model: PanelModel;
  readonly place: SearchedPlace;
  /** true if there are several, whose buttons must be told apart */
  readonly isNamed?: boolean;
}

function PlaceProgress({ model, place, isNamed }: PlaceProps) {
  const { words } = usePanel();
  const { id, state, text, progress, why, canContinue } = place;
  const asksAboutTrace = place.traceAt !== undefined;
  const label = asksAboutTrace ? words.searchValues : state === "enough" ? words.loadMore : words.searchOn;
  return (
    <>
      {text ? <span class="muted">{` · ${text}`}</span> : null}
      {progress === undefined || state !== "searching" ? null : <progress value={progress} aria-label={text} />}
      {why ? <span>{` · ${why}`}</span> : null}
      <TrailingLink link={place.link} onAction={(action, row) => model.post({ type: "action", action, row })} />
      {canContinue && !(asksAboutTrace && isNamed) ? (
        <button
          type="button"
          class="button secondary"
          aria-label={isNamed ? `${label}: ${place.label}` : undefined}
          onClick={() => model.post({ type: "more", place: id })}
        >
          {label}
        </button>
      ) : null}
      {asksAboutTrace ? (
        <button
          type="button"
          class="button secondary"
          aria-label={isNamed ? `${words.alwaysAllowTrace}: ${place.label}` : undefined}
          onClick={() => model.post({ type: "more", place: id, isAlways: true })}
        >
          {words.alwaysAllowTrace}
        </button>
      ) : null}
    </>
  );
}

interface HistogramProps {
  readonly model: PanelModel;
  readonly times: NonNullable<SearchView["times"]>;
}

/** Records by time. Dragging over it narrows the search to that time. */
function Histogram({ model, times: { from, step, counts, partial = [] } }: HistogramProps) {
  const panel = usePanel();
  const { words, locale } = panel;
  const [drag, setDrag] = useState<readonly [number, number]>();
  const box = useRef<SVGSVGElement>(null);
  const max = Math.max(1, ...counts);
  const barTime = (bar: number) => from + bar * step;
  const describeBar = (bar: number): string => {
    const count = figure(counts[bar] ?? 0, locale);
    return `${tick(barTime(bar), panel, step)}: ${partial.includes(bar) ? fill(words.partialBar, count) : count}`;
  };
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
        {partial.map((bar) => (
          <rect key={`partial ${barTime(bar)}`} class="partial" x={bar} width="1" height="1">
            <title>{describeBar(bar)}</title>
          </rect>
        ))}
        {drag ? <rect class="brush" x={Math.min(...drag)} width={Math.abs(drag[1] - drag[0]) + 1} height="1" /> : null}
        {counts.map((count, bar) => (
          <rect key={barTime(bar)} x={bar + 0.1} y={1 - count / max} width="0.8" height={count / max}>
            <title>{describeBar(bar)}</title>
          </rect>
        ))}
      </svg>
      <figcaption class="muted">
        <span>{moment(from, panel, Date.now())}</span>
        {partial.length ? <span>{words.partialBars}</span> : null}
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

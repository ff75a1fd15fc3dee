import { useRef, useState } from "preact/hooks";
import { figure, fill } from "../../shared/text";
import { moment } from "../format";
import { usePanel } from "../hooks";
import type { PanelModel } from "../model";
import { type SearchView, WHOLE_HISTOGRAM } from "../protocol/search";
import type { Words } from "../words";
import { ALL_TIME, EVERYTHING } from "./choices";
import { formatPeriod, wallTime } from "./period";

type Times = NonNullable<SearchView["times"]>;

/** Records by time, and what the chart leaves out. */
export function Histogram({ model, search }: { readonly model: PanelModel; readonly search: SearchView }) {
  const { words } = usePanel();
  const { times, histogram } = search;
  const isReading = histogram?.status === "reading";
  const isUnasked = histogram?.status === "unasked";
  const note = isReading && !times ? words.readingHistogram : histogram?.note;
  if (!times && !note && !isUnasked) return null;
  return (
    <div class="histogram">
      {times ? <Bars model={model} times={times} isReading={isReading} /> : null}
      {note || isUnasked ? (
        <p class="muted">
          {note}{" "}
          {isUnasked ? (
            <button type="button" class="link" onClick={() => model.post({ type: "more", place: WHOLE_HISTOGRAM })}>
              {words.wholeHistogram}
            </button>
          ) : null}
        </p>
      ) : null}
    </div>
  );
}

interface BarsProps {
  readonly model: PanelModel;
  readonly times: Times;
  readonly isReading: boolean;
}

/** Shares of the chart's height: the lowest bar, so that a few records stay visible beside a burst, and an underline. */
const MIN_HEIGHT = 0.04;
const UNDERLINE = 0.08;

/** Selecting bars, with the pointer or the keyboard, narrows the search to their time. */
function Bars({ model, times, isReading }: BarsProps) {
  const panel = usePanel();
  const { words, locale } = panel;
  const { from, step, counts, partial = [], matches, precision, title = words.listedBars } = times;
  // The ends of the selection are times, because new records can change the bars during a drag.
  const [selection, setSelection] = useState<readonly [anchor: number, head: number]>();
  const isDragging = useRef(false);
  const box = useRef<HTMLDivElement>(null);
  // A doubtful count from offsets may be far too high, and would flatten all others.
  const sure = counts.map((count, bar) => (precision && partial.includes(bar) ? 0 : count));
  const scaled = sure.some(Boolean) ? sure : counts;
  const max = Math.max(...scaled);
  const highest = scaled.indexOf(max);
  const floor = matches ? 1 - 1.5 * UNDERLINE : 1;
  const barTime = (bar: number) => from + bar * step;
  const clamp = (bar: number) => Math.max(0, Math.min(counts.length - 1, Math.floor(bar)));
  const [anchor = highest, head = highest] = selection?.map((time) => clamp((time - from) / step)) ?? [];
  const [first, end] = [Math.min(anchor, head), Math.max(anchor, head) + 1];
  const describe = (one: number, after: number) =>
    `${formatPeriod(barTime(one), barTime(after), panel)}: ${describeCount(times, one, after, words, locale)}`;
  const barAt = ({ clientX }: PointerEvent): number => {
    const { left = 0, width = 1 } = box.current?.getBoundingClientRect() ?? {};
    return clamp(((clientX - left) / width) * counts.length);
  };
  const select = (bar: number, extend: boolean) => setSelection([barTime(extend ? anchor : bar), barTime(bar)]);
  const cancel = () => {
    isDragging.current = false;
    setSelection(undefined);
  };
  const search = (range: typeof ALL_TIME) => {
    cancel();
    model.search({ ...(model.state.choices.search ?? EVERYTHING), ...range });
  };
  const narrow = () => {
    const at = (bar: number) => ({ kind: "time", at: wallTime(barTime(bar), model.state.choices.utc) }) as const;
    search({ from: at(first), to: at(end) });
  };
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    const target = { ArrowLeft: head - 1, ArrowRight: head + 1, Home: 0, End: counts.length - 1 }[event.key];
    if (target !== undefined) select(clamp(target), event.shiftKey);
    else if (event.key === "Enter") narrow();
    else if (event.key === "Backspace") search(ALL_TIME);
    else if (event.key === "Escape" && selection) cancel();
    else return;
    event.preventDefault();
    event.stopPropagation();
  };
  const remark = precision
    ? max > 0 &&
      !partial.some((bar) => (counts[bar] ?? 0) >= max) &&
      fill(words.highestBar, formatCount(max, precision, words, locale))
    : partial.length > 0 && words.partialBars;
  const caption = selection ? describe(first, end) : [title, remark].filter(Boolean).join(" · ");
  return (
    <>
      <div
        ref={box}
        class={precision ? "whole" : undefined}
        role="slider"
        tabIndex={0}
        title={words.histogramHelp}
        aria-label={words.histogram}
        aria-busy={isReading}
        aria-valuemin={0}
        aria-valuemax={counts.length - 1}
        aria-valuenow={head}
        aria-valuetext={describe(first, end)}
        onKeyDown={onKeyDown}
        onFocus={() => isDragging.current || select(highest, false)}
        onBlur={cancel}
        onPointerDown={(event) => {
          if (event.button !== 0) return;
          event.currentTarget.setPointerCapture(event.pointerId);
          isDragging.current = true;
          select(barAt(event), false);
        }}
        onPointerMove={(event) => select(barAt(event), isDragging.current)}
        onPointerUp={() => isDragging.current && narrow()}
        onPointerLeave={cancel}
      >
        <svg viewBox={`0 0 ${counts.length} 1`} preserveAspectRatio="none" aria-hidden="true">
          {partial.map((bar) => (
            <rect key={barTime(bar)} class="partial" x={bar} width="1" height="1">
              <title>{describe(bar, bar + 1)}</title>
            </rect>
          ))}
          {selection ? <rect class="brush" x={first} width={end - first} height="1" /> : null}
          {counts.map((count, bar) => {
            const height = count && Math.max(MIN_HEIGHT, Math.min(1, count / max) * floor);
            // A doubtful bar may cover all of its shading.
            const kind = count > max ? "clipped" : undefined;
            return (
              <rect key={barTime(bar)} class={kind} x={bar + 0.1} y={floor - height} width="0.8" height={height} />
            );
          })}
          {matches?.map((count, bar) =>
            count ? (
              <rect key={barTime(bar)} class="match" x={bar + 0.1} y={1 - UNDERLINE} width="0.8" height={UNDERLINE} />
            ) : null,
          )}
        </svg>
      </div>
      <p class="histogram-axis muted">
        <span>{moment(from, panel, Date.now())}</span>
        <span class="text" title={caption}>
          {caption}
        </span>
        {/* Relative to the beginning, so that it has its date if that is another day. */}
        <span>{moment(barTime(counts.length), panel, from)}</span>
      </p>
    </>
  );
}

const formatCount = (count: number, precision: Times["precision"], words: Words, locale: string): string =>
  precision && precision !== "exact" && count ? fill(words.upToBar, figure(count, locale)) : figure(count, locale);

/** The sum of some bars, with how sure it is. @param end exclusive */
function describeCount(times: Times, first: number, end: number, words: Words, locale: string): string {
  const { counts, partial = [], precision, matches } = times;
  const sum = (values: readonly number[]) => values.slice(first, end).reduce((all, value) => all + value, 0);
  const count = sum(counts);
  const unknown = count ? words.uncertainBar : words.unknownBar;
  const all = partial.some((bar) => bar >= first && bar < end)
    ? fill(precision ? unknown : words.partialBar, figure(count, locale))
    : formatCount(count, precision, words, locale);
  return matches ? `${all} · ${fill(words.barMatches, figure(sum(matches), locale))}` : all;
}

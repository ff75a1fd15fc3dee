import { useRef, useState } from "preact/hooks";
import { figure, fill } from "../../shared/text";
import { moment, tick } from "../format";
import { usePanel } from "../hooks";
import type { PanelModel } from "../model";
import type { SearchView } from "../protocol/search";
import { EVERYTHING } from "./choices";

interface HistogramProps {
  readonly model: PanelModel;
  readonly times: NonNullable<SearchView["times"]>;
}

/** Records by time. Dragging over it narrows the search to that time. */
export function Histogram({ model, times: { from, step, counts, partial = [] } }: HistogramProps) {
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

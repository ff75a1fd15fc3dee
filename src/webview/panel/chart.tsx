import type { RefObject } from "preact";
import { useId, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import uPlot from "uplot";
import { Folding, IconButton } from "../shared/controls";
import { useWidth } from "../shared/hooks";
import { figure } from "../shared/text";
import { measureText } from "../shared/text-width";
import {
  type ChartData,
  chartOptions,
  colorVariable,
  dashPattern,
  type PlotBox,
  spanTimes,
  toPlotData,
} from "./chart-options";
import { ChartOverlay } from "./chart-overlay";
import { formatPeriod, moment } from "./format";
import { usePanel } from "./hooks";
import { findState, LANE_HEIGHT, LaneKeys } from "./lanes";
import { buildLines } from "./lines";
import type { Row, Sort } from "./protocol/table";
import { Table } from "./table";

interface ChartSectionProps {
  readonly section: ChartData;
  readonly scroller: RefObject<HTMLElement | null>;
  readonly theme: number;
}

/** A chart that can also be shown as a table, for accessibility and exact values. */
export function ChartSection({ section, scroller, theme }: ChartSectionProps) {
  const { words } = usePanel();
  const [asTable, setAsTable] = useState(false);
  const tools = (
    <>
      <span class="muted">{section.unit}</span>
      <IconButton
        icon={asTable ? "graph-line" : "table"}
        label={asTable ? words.chart : words.chartTable}
        onPress={() => setAsTable(!asTable)}
      />
    </>
  );
  return (
    <Folding title={section.title} tools={tools}>
      {asTable ? <ChartTable section={section} scroller={scroller} /> : <Chart section={section} theme={theme} />}
    </Folding>
  );
}

const TIME = "time";

function ChartTable({ section: { title, times, series, lanes }, scroller }: Omit<ChartSectionProps, "theme">) {
  const panel = usePanel();
  const { words, locale } = panel;
  const id = useId();
  const [sort, setSort] = useState<Sort>();
  const columns = [
    { id: TIME, label: words.time, sortable: true, minWidth: 120 },
    ...series.map(({ label }, index) => ({ id: `${index}`, label, sortable: true, align: "end" as const })),
    ...(lanes ?? []).map(({ label }) => ({ id: `lane ${label}`, label, sortable: true, minWidth: 100 })),
  ];
  const rows = useMemo(() => {
    const now = Date.now();
    const unknown = { text: words.unknown, tone: "muted", sort: "" } as const;
    const values = series.map((one, index) => [`${index}`, one.values] as const);
    return times
      .map((at, index): Row => {
        const cells = values.map(([column, numbers]) => {
          const value = numbers[index] ?? undefined;
          return [column, value === undefined ? unknown : { text: figure(value, locale), sort: value }] as const;
        });
        const states = (lanes ?? []).map((lane) => [`lane ${lane.label}`, findState(lane, at) ?? unknown] as const);
        const time = { text: moment(at, panel, now), sort: at };
        return { id: `${at}`, cells: Object.fromEntries([[TIME, time], ...cells, ...states]) };
      })
      .reverse();
  }, [times, series, lanes, panel, words, locale]);
  const lines = useMemo(() => buildLines(rows, { sort, locale, isOpen: () => true }), [rows, sort, locale]);
  return (
    <Table id={id} label={title} columns={columns} lines={lines} scroller={scroller} sort={sort} onSort={setSort} />
  );
}

interface ChartProps {
  readonly section: ChartData;
  /** changes with the theme */
  readonly theme: number;
}

/** Pixels without lanes. A chart of a chosen range is the subject of its page, and gets more. */
const HEIGHT = 120;
const RANGE_HEIGHT = 160;

export function Chart({ section, theme }: ChartProps) {
  const panel = usePanel();
  const { locale, utc, words } = panel;
  const { title, unit, times, series, tone, range, unknown = [], marks = [], lanes = [] } = section;
  const laneWidth = Math.ceil(Math.max(0, ...lanes.map(({ label }) => measureText(label))));
  const laneHeight = lanes.length * LANE_HEIGHT;
  const height = (range ? RANGE_HEIGHT : HEIGHT) + laneHeight;
  const [box, setBox] = useState<PlotBox>();
  // The keyboard's choice is a time, since the indexes shift with each refresh.
  const [chosen, setChosen] = useState<number>();
  const chosenIndex = Math.max(
    0,
    times.findLastIndex((at) => at <= (chosen ?? at)),
  );
  const container = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot>(undefined);
  const width = useWidth(container);
  const [point, setPoint] = useState<number | null>(null);
  const [hidden, setHidden] = useState<ReadonlySet<string>>(new Set());
  const labels = JSON.stringify(series.map(({ label }) => label));
  const data = useMemo(() => toPlotData(section), [section]);
  const latest = useRef({ data, section });
  latest.current = { data, section };

  useLayoutEffect(() => {
    const element = container.current;
    if (!element) return;
    const made = new uPlot(
      chartOptions({
        element,
        theme,
        tone,
        labels: JSON.parse(labels),
        clock: { locale, utc },
        width: element.clientWidth,
        height,
        laneSpace: { width: laneWidth, height: laneHeight },
        getRange: () => spanTimes(latest.current.section),
        onLayout: setBox,
        onPoint: setPoint,
      }),
      latest.current.data,
      element,
    );
    plot.current = made;
    return () => made.destroy();
  }, [theme, tone, labels, locale, utc, height, laneWidth, laneHeight]);

  useLayoutEffect(() => plot.current?.setData(data), [data]);
  useLayoutEffect(() => {
    if (width) plot.current?.setSize({ width, height });
  }, [width, height]);
  useLayoutEffect(() => {
    for (const [index, { label }] of series.entries()) plot.current?.setSeries(index + 1, { show: !hidden.has(label) });
  }, [series, hidden]);

  const toggle = (label: string) => {
    const next = new Set(hidden);
    if (!next.delete(label)) next.add(label);
    setHidden(next);
  };

  const now = Date.now();
  const description = [
    `${title} (${unit})`,
    ...marks.map(({ at, label }) => `${label}: ${moment(at, panel, now)}`),
    ...unknown.map(({ from, to }) => `${words.unknown}: ${formatPeriod(from, to, panel, now)}`),
  ];
  return (
    <div class="chart">
      <div class="chart-frame">
        <div
          class="chart-canvas"
          style={{ height: `${height}px` }}
          ref={container}
          role="img"
          aria-label={description.join("; ")}
        />
        {box ? <ChartOverlay section={section} box={box} cursor={chosen} /> : null}
        <ChartSlider section={section} index={chosenIndex} onChoose={setChosen} />
      </div>
      <ChartLegend section={section} index={point ?? chosenIndex} hidden={hidden} onToggle={toggle} />
    </div>
  );
}

interface ChartSliderProps {
  readonly section: ChartData;
  readonly index: number;
  readonly onChoose: (at: number | undefined) => void;
}

/** An invisible slider, with which the keyboard moves through the points and a screen reader reads them. */
function ChartSlider({ section: { title, times, series, lanes = [] }, index, onChoose }: ChartSliderProps) {
  const panel = usePanel();
  const { words, locale } = panel;
  const at = times[index];
  if (at === undefined) return null;
  const reading = [
    moment(at, panel, Date.now()),
    ...series.map(({ label, values }) => `${label}: ${show(values[index], locale) ?? words.unknown}`),
    ...lanes.map((lane) => `${lane.label}: ${findState(lane, at) ?? words.unknown}`),
  ];
  return (
    <input
      type="range"
      class="hidden"
      max={times.length - 1}
      value={index}
      aria-label={title}
      aria-valuetext={reading.join("; ")}
      onInput={(event) => onChoose(times[event.currentTarget.valueAsNumber])}
      onFocus={() => onChoose(at)}
      onBlur={() => onChoose(undefined)}
    />
  );
}

interface ChartLegendProps {
  readonly section: ChartData;
  /** the point whose values are shown */
  readonly index: number;
  readonly hidden: ReadonlySet<string>;
  readonly onToggle: (label: string) => void;
}

function ChartLegend({
  section: { times, series, tone, lanes = [], unknown },
  index,
  hidden,
  onToggle,
}: ChartLegendProps) {
  const panel = usePanel();
  const at = times[index];
  return (
    <div class="chart-legend">
      {series.map(({ label, values }, order) => (
        <button key={label} type="button" aria-pressed={!hidden.has(label)} onClick={() => onToggle(label)}>
          <svg class="chart-key" viewBox="0 0 24 4" aria-hidden="true">
            <line
              x1="0"
              x2="24"
              y1="2"
              y2="2"
              style={{ stroke: `var(${colorVariable(order, tone)}, currentColor)` }}
              stroke-dasharray={dashPattern(order).join(" ")}
            />
          </svg>
          {label}: <span class="muted">{show(values[index], panel.locale) ?? "–"}</span>
        </button>
      ))}
      <LaneKeys lanes={lanes} />
      {unknown?.length ? (
        <span class="lane-key">
          <span class="hatched" />
          {panel.words.unknown}
        </span>
      ) : null}
      {at === undefined ? null : <span class="muted">{moment(at, panel, Date.now())}</span>}
    </div>
  );
}

const show = (value: number | null | undefined, locale: string): string | undefined =>
  value === null || value === undefined ? undefined : figure(value, locale);

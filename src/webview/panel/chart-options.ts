import type uPlot from "uplot";
import type { Tone } from "../shared/heading";
import { figure } from "../shared/text";
import { type Clock, tick } from "./format";
import type { Period, Section } from "./protocol/sections";

export type ChartData = Extract<Section, { kind: "chart" }>;

/** The pixels between the axes. */
export type PlotBox = Readonly<Record<"left" | "top" | "width" | "height", number>>;

/** Dash patterns by series, which tell the lines apart without colours. */
const DASHES: readonly (readonly number[])[] = [[], [7, 3], [2, 3], [9, 3, 2, 3], [4, 4], [1, 2]];

const COLORS = ["blue", "purple", "green"] as const;

export const dashPattern = (index: number): readonly number[] => DASHES[index % DASHES.length] ?? [];
/** The name of the variable in the style sheet. The first series is grey unless it shows trouble. */
export const colorVariable = (index: number, tone: Tone | undefined): string => {
  if (index > 0) return `--vscode-charts-${COLORS[(index - 1) % COLORS.length]}`;
  return tone === "error" || tone === "warning" ? `--${tone}` : "--muted";
};

/** A canvas has no style sheet, so its colours are read from the theme. */
function inks(element: HTMLElement, tone: Tone | undefined) {
  const style = getComputedStyle(element);
  const read = (name: string, other: string) => style.getPropertyValue(name).trim() || other;
  const text = style.color;
  return {
    text,
    font: `11px ${style.fontFamily}`,
    grid: read("--chart-grid", text),
    line: (index: number) => read(colorVariable(index, tone), text),
  };
}

interface ChartOptions {
  readonly element: HTMLElement;
  /** the theme whose colours are read */
  readonly theme: number;
  readonly tone: Tone | undefined;
  readonly labels: readonly string[];
  readonly clock: Clock;
  readonly width: number;
  readonly height: number;
  /** Pixels that stay free for lanes above the labels of the time axis, and for their names left of the plot. */
  readonly laneSpace: { readonly width: number; readonly height: number };
  readonly getRange: () => Period;
  readonly onLayout: (box: PlotBox) => void;
  /** which point the pointer is at */
  readonly onPoint: (index: number | null) => void;
}

/** pixels: of a figure on the axis, and of its gap */
const FIGURE = 6.5;
const GAP = 14;

/** The distances between the lines of the y axis. */
const STEPS = Array.from({ length: 22 }, (_, n) => [1, 2, 5].map((digit) => Number(`${digit}e${n - 2}`))).flat();

const areWhole = (values: uPlot.AlignedData[number]): boolean =>
  [...values].every((value) => Number.isInteger(value ?? 0));

/** The first samples are not stretched over the whole width. */
const MIN_SPAN_MS = 30_000;

export function spanTimes({ range, times }: ChartData): Period {
  const from = times[0] ?? Date.now();
  return range ?? { from, to: Math.max(times.at(-1) ?? from, from + MIN_SPAN_MS) };
}

/** uPlot breaks a line at null, and draws it across undefined. */
export function toPlotData({ times, series, hasSparseSeries }: ChartData): uPlot.AlignedData {
  const toGap = (index: number) => (hasSparseSeries && series[0]?.values[index] !== null ? undefined : null);
  return [[...times], ...series.map(({ values }) => values.map((value, index) => value ?? toGap(index)))];
}

/** The points without a neighbor, which no line would show. */
function listLonePoints({ data }: uPlot, series: number): number[] {
  const points = [...[...(data[series] ?? [])].entries()].filter(([, value]) => value !== undefined);
  const has = (at: number) => typeof points[at]?.[1] === "number";
  return points.filter((_, at) => has(at) && !has(at - 1) && !has(at + 1)).map(([index]) => index);
}

export function chartOptions(options: ChartOptions): uPlot.Options {
  const { element, tone, labels, clock, width, height, laneSpace, getRange, onLayout, onPoint } = options;
  const ink = inks(element, tone);
  const axis = {
    stroke: ink.text,
    font: ink.font,
    grid: { stroke: ink.grid, width: 1 },
    ticks: { show: false },
    gap: 4,
  };
  return {
    width,
    height,
    ms: 1,
    padding: [8, 24, 0, 0],
    legend: { show: false },
    cursor: { drag: { x: false, y: false }, points: { size: 6 } },
    scales: {
      x: { range: () => [getRange().from, getRange().to] },
      y: { range: (_, min, max) => [Math.min(0, min ?? 0), Math.max(max ?? 0, 0) * 1.15 || 1] },
    },
    axes: [
      {
        ...axis,
        size: 24 + laneSpace.height,
        gap: axis.gap + laneSpace.height,
        space: 70,
        values: (_, splits, _axis, _space, step) => splits.map((at) => tick(at, clock, step)),
      },
      {
        ...axis,
        space: 28,
        // Half a record is no value.
        incrs: ({ data }) => (data.slice(1).every(areWhole) ? STEPS.filter((step) => step >= 1) : STEPS),
        values: (_, splits) => splits.map((value) => figure(value, clock.locale, true)),
        size: (_, values) => Math.max(laneSpace.width, ...(values ?? []).map((value) => value.length * FIGURE)) + GAP,
      },
    ],
    series: [
      {},
      ...labels.map((label, index) => ({
        label,
        stroke: ink.line(index),
        width: 1.5,
        fill: index === 0 ? `color-mix(in srgb, ${ink.line(index)} 10%, transparent)` : undefined,
        dash: [...dashPattern(index)],
        points: { show: false, size: 5, fill: ink.line(index), filter: listLonePoints },
        spanGaps: false,
      })),
    ],
    hooks: {
      setCursor: [({ cursor }) => onPoint(cursor.idx ?? null)],
      setSize: [
        ({ over }) =>
          onLayout({ left: over.offsetLeft, top: over.offsetTop, width: over.offsetWidth, height: over.offsetHeight }),
      ],
    },
  };
}

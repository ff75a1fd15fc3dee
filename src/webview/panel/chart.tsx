import type { RefObject } from "preact";
import { useId, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import uPlot from "uplot";
import { Folding, IconButton } from "../shared/controls";
import { useWidth } from "../shared/hooks";
import { figure } from "../shared/text";
import { chartOptions, colorVariable, dashPattern } from "./chart-options";
import { moment } from "./format";
import { usePanel } from "./hooks";
import { buildLines } from "./lines";
import type { Section } from "./protocol/sections";
import type { Row, Sort } from "./protocol/table";
import { Table } from "./table";

type ChartData = Extract<Section, { kind: "chart" }>;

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

function ChartTable({ section: { title, times, series }, scroller }: Omit<ChartSectionProps, "theme">) {
  const panel = usePanel();
  const { words, locale } = panel;
  const id = useId();
  const [sort, setSort] = useState<Sort>();
  const columns = [
    { id: TIME, label: words.time, sortable: true, minWidth: 120 },
    ...series.map(({ label }, index) => ({ id: `${index}`, label, sortable: true, align: "end" as const })),
  ];
  const rows = useMemo(() => {
    const now = Date.now();
    const values = series.map((one, index) => [`${index}`, one.values] as const);
    return times
      .map((at, index): Row => {
        const cells = values.map(([column, numbers]) => {
          const value = numbers[index] ?? undefined;
          return [column, value === undefined ? "" : { text: figure(value, locale), sort: value }] as const;
        });
        const time = { text: moment(at, panel, now), sort: at };
        return { id: `${at}`, cells: Object.fromEntries([[TIME, time], ...cells]) };
      })
      .reverse();
  }, [times, series, panel, locale]);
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

const HEIGHT = 120;

export function Chart({ section, theme }: ChartProps) {
  const { locale, utc } = usePanel();
  const { title, unit, times, series, tone } = section;
  const container = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot>(undefined);
  const width = useWidth(container);
  const [point, setPoint] = useState<number | null>(null);
  const [hidden, setHidden] = useState<ReadonlySet<string>>(new Set());
  const labels = JSON.stringify(series.map(({ label }) => label));
  const data = useMemo<uPlot.AlignedData>(
    () => [[...times], ...series.map(({ values }) => [...values])],
    [times, series],
  );
  const latest = useRef(data);
  latest.current = data;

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
        height: HEIGHT,
        onPoint: setPoint,
      }),
      latest.current,
      element,
    );
    plot.current = made;
    return () => made.destroy();
  }, [theme, tone, labels, locale, utc]);

  useLayoutEffect(() => plot.current?.setData(data), [data]);
  useLayoutEffect(() => {
    if (width) plot.current?.setSize({ width, height: HEIGHT });
  }, [width]);
  useLayoutEffect(() => {
    for (const [index, { label }] of series.entries()) plot.current?.setSeries(index + 1, { show: !hidden.has(label) });
  }, [series, hidden]);

  const toggle = (label: string) => {
    const next = new Set(hidden);
    if (!next.delete(label)) next.add(label);
    setHidden(next);
  };

  return (
    <div class="chart">
      <div class="chart-canvas" ref={container} role="img" aria-label={`${title} (${unit})`} />
      <ChartLegend section={section} point={point} hidden={hidden} onToggle={toggle} />
    </div>
  );
}

interface ChartLegendProps {
  readonly section: ChartData;
  /** the point whose values are shown; null: the last */
  readonly point: number | null;
  readonly hidden: ReadonlySet<string>;
  readonly onToggle: (label: string) => void;
}

function ChartLegend({ section: { times, series, tone }, point, hidden, onToggle }: ChartLegendProps) {
  const panel = usePanel();
  const index = point ?? times.length - 1;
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
          {label}: <span class="muted">{show(values[index], panel.locale)}</span>
        </button>
      ))}
      {at === undefined ? null : <span class="muted">{moment(at, panel, Date.now())}</span>}
    </div>
  );
}

const show = (value: number | null | undefined, locale: string): string =>
  value === null || value === undefined ? "–" : figure(value, locale);

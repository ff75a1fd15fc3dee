import { type ChartData, colorVariable, type PlotBox, spanTimes } from "./chart-options";
import { usePanel } from "./hooks";
import { LaneStrip, placePeriod, toPercent } from "./lanes";

interface OverlayProps {
  readonly section: ChartData;
  readonly box: PlotBox;
  /** The time that was chosen with the keyboard. */
  readonly cursor: number | undefined;
}

/** What a chart has besides its lines. Screen readers get the same from its name, its slider and its table. */
export function ChartOverlay({ section, box: { left, top, width, height }, cursor }: OverlayProps) {
  const { words } = usePanel();
  const { unknown = [], marks = [], lanes = [], tone } = section;
  const range = spanTimes(section);
  return (
    <div class="chart-overlay" style={{ left: `${left}px`, top: `${top}px`, width: `${width}px` }} aria-hidden="true">
      <div class="chart-plot" style={{ height: `${height}px` }}>
        {unknown.map((period) => (
          <div key={period.from} class="chart-unknown" style={placePeriod(period, range)}>
            <span>{words.unknown}</span>
          </div>
        ))}
      </div>
      {lanes.map((lane) => (
        <LaneStrip key={lane.label} lane={lane} range={range} />
      ))}
      {marks.map(({ at, label }) => (
        <div
          key={label}
          class={`chart-mark ${toPercent(at, range) > 50 ? "label-before" : ""}`}
          style={{ left: `${toPercent(at, range)}%`, color: `var(${colorVariable(0, tone)})` }}
        >
          <span>{label}</span>
        </div>
      ))}
      {cursor === undefined ? null : <div class="chart-cursor" style={{ left: `${toPercent(cursor, range)}%` }} />}
    </div>
  );
}

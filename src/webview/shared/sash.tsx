import { useLayoutEffect, useRef, useState } from "preact/hooks";

/** the part of the panel that the details take, from 0 to 1 */
export interface SashPositions {
  readonly beside?: number;
  readonly below?: number;
}

interface SashProps {
  readonly side: "beside" | "below";
  readonly label: string;
  /** The part that the details take until the user moves the line. */
  readonly initial?: number;
  /** where the size is kept over a reload */
  readonly kept: { getState(): SashPositions | undefined; setState(state: SashPositions): void };
}

const STEP = 24;
/** smallest and largest part of the panel that the details may take */
const MIN_SHARE = 0.2;
const MAX_SHARE = 0.8;

/** The draggable line between table and details, which the arrow keys move as well. Sets --details on their parent. */
export function Sash({ side, label, kept, initial = side === "beside" ? 0.35 : 0.45 }: SashProps) {
  const line = useRef<HTMLHRElement>(null);
  const dragging = useRef(false);
  const [part, setPart] = useState(() => kept.getState()?.[side] ?? initial);

  const whole = (): DOMRect => line.current?.closest(".panes")?.getBoundingClientRect() ?? new DOMRect();
  const length = () => (side === "beside" ? whole().width : whole().height);

  const resize = (wanted: number) => {
    const now = Math.min(MAX_SHARE, Math.max(MIN_SHARE, wanted));
    setPart(now);
    kept.setState({ ...kept.getState(), [side]: now });
  };

  useLayoutEffect(() => setPart(kept.getState()?.[side] ?? initial), [kept, side, initial]);
  useLayoutEffect(() => {
    line.current?.closest<HTMLElement>(".panes")?.style.setProperty("--details", `${(part * 100).toFixed(2)}%`);
  }, [part]);

  const onPointerMove = (event: PointerEvent) => {
    if (!dragging.current) return;
    const { right, bottom } = whole();
    resize((side === "beside" ? right - event.clientX : bottom - event.clientY) / (length() || 1));
  };

  const onKeyDown = (event: KeyboardEvent) => {
    const larger = side === "beside" ? "ArrowLeft" : "ArrowUp";
    const smaller = side === "beside" ? "ArrowRight" : "ArrowDown";
    if (event.key === larger) resize(part + STEP / (length() || 1));
    else if (event.key === smaller) resize(part - STEP / (length() || 1));
    else return;
    event.preventDefault();
  };

  return (
    <hr
      class="sash"
      ref={line}
      tabIndex={0}
      aria-label={label}
      aria-orientation={side === "beside" ? "vertical" : "horizontal"}
      aria-valuemin={MIN_SHARE * 100}
      aria-valuemax={MAX_SHARE * 100}
      aria-valuenow={Math.round(part * 100)}
      onPointerDown={(event) => {
        dragging.current = true;
        event.currentTarget.setPointerCapture(event.pointerId);
      }}
      onPointerMove={onPointerMove}
      onPointerUp={() => {
        dragging.current = false;
      }}
      onKeyDown={onKeyDown}
    />
  );
}

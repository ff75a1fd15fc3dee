import type { RefObject } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";

/** The current state of a model. */
export function useModelState<State>(model: {
  readonly state: State;
  listen(listener: () => void): () => void;
}): State {
  const [state, setState] = useState(model.state);
  // `useEffect` would subscribe after the first paint, and miss what the host has sent by then.
  useLayoutEffect(() => model.listen(() => setState(model.state)), [model]);
  return state;
}

/** From this width in pixels, the details are beside the table. A short page has no room below it, and needs less. */
const IS_WIDE = "(min-width: 860px), (min-width: 560px) and (max-height: 400px)";

/** Where the details of a row are. */
export function useDetailsSide(): "beside" | "below" {
  const [isWide, setWide] = useState(() => matchMedia(IS_WIDE).matches);
  useLayoutEffect(() => {
    const query = matchMedia(IS_WIDE);
    const update = () => setWide(query.matches);
    query.addEventListener("change", update);
    return () => query.removeEventListener("change", update);
  }, []);
  return isWide ? "beside" : "below";
}

/** The width of an element in pixels; 0 until it is known. */
export function useWidth(element: RefObject<HTMLElement | null>): number {
  const [width, setWidth] = useState(0);
  useLayoutEffect(() => {
    const { current } = element;
    if (!current) return;
    const observer = new ResizeObserver(() => setWidth(current.clientWidth));
    observer.observe(current);
    setWidth(current.clientWidth);
    return () => observer.disconnect();
  }, [element]);
  return width;
}

import { createContext } from "preact";
import { useContext, useState } from "preact/hooks";
import type { KeptWidths, Widths } from "./kept-widths";

/** The page's state, which survives a hidden tab and a reload. */
export const KeptContext = createContext<
  { getState(): KeptWidths | undefined; setState(state: KeptWidths): void } | undefined
>(undefined);

const MIN_WIDTH = 32;

/** The widths that the user has given to the columns of a table. */
export interface ColumnSizes {
  readonly widths: ReadonlyMap<string, number>;
  resize(changed: Widths): void;
  reset(): void;
}

/** @param table identifies the table on its page */
export function useColumnSizes(table: string): ColumnSizes {
  const kept = useContext(KeptContext);
  const [widths, setWidths] = useState(() => new Map(kept?.getState()?.widths?.[table]));
  const save = (all: Widths) => {
    const next = new Map(all.map(([column, pixels]) => [column, Math.max(MIN_WIDTH, Math.round(pixels))]));
    setWidths(next);
    kept?.setState({ ...kept.getState(), widths: { ...kept.getState()?.widths, [table]: [...next] } });
  };
  return { widths, resize: (changed) => save([...widths, ...changed]), reset: () => save([]) };
}

import { createContext } from "preact";
import { useContext, useEffect, useState } from "preact/hooks";
import type { Action } from "../shared/heading";
import type { Clock } from "./format";
import type { Words } from "./words";

/** A number that changes with the theme, so that canvases read their colours again. */
export function useTheme(): number {
  const [version, setVersion] = useState(0);
  useEffect(() => {
    const observer = new MutationObserver(() => setVersion((before) => before + 1));
    observer.observe(document.documentElement, { attributes: true, attributeFilter: ["style", "class"] });
    observer.observe(document.body, { attributes: true, attributeFilter: ["class", "data-vscode-theme-id"] });
    return () => observer.disconnect();
  }, []);
  return version;
}

/** What all components need: words, actions, locale and clock. */
export interface PanelInfo extends Clock {
  readonly words: Words;
  readonly actions: ReadonlyMap<string, Action>;
  /** milliseconds that the host's clock is ahead of the reader's */
  readonly skew: number;
  /** finds the text of the current search */
  readonly highlight?: RegExp;
}

export const PanelContext = createContext<PanelInfo | undefined>(undefined);

export function usePanel(): PanelInfo {
  const panel = useContext(PanelContext);
  if (!panel) throw new Error("Something is drawn before the panel is told its words.");
  return panel;
}

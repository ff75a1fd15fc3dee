import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { Icon } from "./icons";

interface PopoverProps {
  readonly label: string;
  /** what is chosen, shown behind the label */
  readonly says?: string;
  /** Present if the button is only this icon. */
  readonly icon?: string;
  /** True: the choice is clear without the label, as "Newest First" is. */
  readonly hidesLabel?: boolean;
  readonly isChosen?: boolean;
  readonly opens: "listbox" | "dialog";
  /** the content, while it is open */
  readonly children: (close: () => void) => ComponentChildren;
}

/** Pixels between the box and the edges of the page. */
const MARGIN = 4;

/** A button that shows a choice, and opens a box below itself to change it. */
export function Popover({ label, says, icon, hidesLabel, isChosen, opens, children }: PopoverProps) {
  const [open, setOpen] = useState(false);
  const whole = useRef<HTMLDivElement>(null);
  const button = useRef<HTMLButtonElement>(null);
  const close = () => {
    setOpen(false);
    button.current?.focus();
  };

  // Escape can arrive before the next paint, which `useEffect` waits for.
  useLayoutEffect(() => {
    if (!open) return;
    const outside = (event: Event) => {
      if (!(event.target instanceof Node && whole.current?.contains(event.target))) setOpen(false);
    };
    const away = () => setOpen(false);
    const element = whole.current;
    const onKeyDown = (event: KeyboardEvent) => {
      if (event.key !== "Escape") return;
      close();
      event.stopPropagation();
    };
    element?.addEventListener("keydown", onKeyDown);
    window.addEventListener("pointerdown", outside, true);
    window.addEventListener("focusin", outside);
    window.addEventListener("blur", away);
    return () => {
      element?.removeEventListener("keydown", onKeyDown);
      window.removeEventListener("pointerdown", outside, true);
      window.removeEventListener("focusin", outside);
      window.removeEventListener("blur", away);
    };
  }, [open]);

  // The box stays inside a narrow or short page.
  useLayoutEffect(() => {
    const box = whole.current?.querySelector<HTMLElement>(".facet-box");
    if (!box) return;
    const { top, right } = box.getBoundingClientRect();
    box.style.left = `${Math.min(0, window.innerWidth - right - MARGIN)}px`;
    box.style.maxHeight = `${window.innerHeight - top - MARGIN}px`;
  }, [open]);

  return (
    <div class="facet" ref={whole}>
      <button
        type="button"
        class={`text-button ${isChosen ? "chosen" : ""}`}
        ref={button}
        aria-label={icon ? label : hidesLabel ? `${label}: ${says}` : undefined}
        title={icon && label}
        aria-haspopup={opens}
        aria-expanded={open}
        onClick={() => setOpen(!open)}
      >
        {icon || hidesLabel ? null : says === undefined ? label : `${label}: `}
        {says === undefined ? null : <span class={hidesLabel ? undefined : "facet-says"}>{says}</span>}
        <Icon name={icon ?? "chevron-down"} />
      </button>
      {open ? children(close) : null}
    </div>
  );
}

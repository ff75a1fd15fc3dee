import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { Icon } from "./controls";

interface PopoverProps {
  readonly label: string;
  /** what is chosen, shown behind the label */
  readonly says?: string;
  readonly isChosen?: boolean;
  readonly opens: "listbox" | "dialog";
  /** the content, while it is open */
  readonly children: (close: () => void) => ComponentChildren;
}

/** A button that shows a choice, and opens a box below itself to change it. */
export function Popover({ label, says, isChosen, opens, children }: PopoverProps) {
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

  // Near the right edge, the box is aligned with the right side of the button.
  useLayoutEffect(() => {
    const box = whole.current?.querySelector<HTMLElement>(".facet-box");
    if (!box) return;
    box.classList.toggle("at-end", box.getBoundingClientRect().right > window.innerWidth);
  }, [open]);

  return (
    <div class="facet" ref={whole}>
      <button
        type="button"
        class={`text-button ${isChosen ? "chosen" : ""}`}
        ref={button}
        aria-haspopup={opens}
        aria-expanded={open}
        onClick={() => setOpen(!open)}
      >
        {says === undefined ? label : `${label}: `}
        {says === undefined ? null : <span class="facet-says">{says}</span>}
        <Icon name="chevron-down" />
      </button>
      {open ? children(close) : null}
    </div>
  );
}

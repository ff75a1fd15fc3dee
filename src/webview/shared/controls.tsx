import { type ComponentChildren, createContext } from "preact";
import { useContext, useLayoutEffect, useRef, useState } from "preact/hooks";
import { fill } from "./text";

const CIRCLE = "M8 2.2a5.8 5.8 0 1 0 0 11.6a5.8 5.8 0 1 0 0-11.6";
const EYE =
  "M1.5 8S4 3.6 8 3.6 14.5 8 14.5 8 12 12.4 8 12.4 1.5 8 1.5 8zM8 6.1a1.9 1.9 0 1 0 0 3.8a1.9 1.9 0 1 0 0-3.8";
const SLASH = "M2.5 13.5l11-11";
const PADLOCK = "M3.5 7.5h9v6h-9z";
const CLOCK = `${CIRCLE}M8 4.8v3.5l2.3 1.6`;

/** Lines on a square of 16, by the name of the codicon that they stand for. */
const PATHS: Readonly<Record<string, string>> = {
  add: "M8 3v10M3 8h10",
  "arrow-down": "M8 3v9.5M4 8.5l4 4 4-4",
  "arrow-left": "M13 8H3.5M7.5 4l-4 4 4 4",
  "arrow-up": "M8 13V3.5M4 7.5l4-4 4 4",
  "arrow-swap": "M2.5 5h9.5M9 2l3 3-3 3M13.5 11H4M7 8l-3 3 3 3",
  bell: "M3 11.5h10l-1.2-2V6.3a3.8 3.8 0 0 0-7.6 0v3.2zM6.6 13.5h2.8",
  book: "M8 4.5L6.5 3.5H2v8.5h4.5L8 13l1.5-1H14V3.5H9.5L8 4.5V13",
  bookmark: "M4 2.5h8v11L8 10.3l-4 3.2z",
  broadcast:
    "M8 6.8a1.2 1.2 0 1 0 0 2.4a1.2 1.2 0 1 0 0-2.4M5.4 10.6a3.7 3.7 0 0 1 0-5.2M10.6 5.4a3.7 3.7 0 0 1 0 5.2M3.4 12.6a6.5 6.5 0 0 1 0-9.2M12.6 3.4a6.5 6.5 0 0 1 0 9.2",
  check: "M3 8.5l3.5 3.5L13 4.5",
  "chevron-down": "M3.5 6l4.5 4.5L12.5 6",
  "chevron-right": "M6 3.5l4.5 4.5L6 12.5",
  "circle-slash": `${CIRCLE}M4 12l8-8`,
  clock: CLOCK,
  close: "M4 4l8 8M12 4l-8 8",
  copy: "M5.5 5.5h8v8h-8zM3.5 10.5h-1v-8h8v1",
  "debug-pause": "M5.5 3v10M10.5 3v10",
  "debug-step-over": "M2.5 9a5.6 5.6 0 0 1 10.6-1.5M13.5 3.8v4h-4M8 10.8a1.3 1.3 0 1 0 0 2.6a1.3 1.3 0 1 0 0-2.6",
  "debug-stop": "M3.5 3.5h9v9h-9z",
  diff: "M8 2.5v7M4.5 6h7M4.5 13h7",
  "diff-added": "M8 4v8M4 8h8",
  "diff-modified": "M3.5 9.2Q5.5 5 8 8t4.5-1.2",
  "diff-removed": "M4 8h8",
  edit: "M2.5 13.5l.8-3.3 7.7-7.7 2.5 2.5-7.7 7.7zM9.5 4l2.5 2.5",
  ellipsis: "M3 8h.01M8 8h.01M13 8h.01",
  error: `${CIRCLE}M5.9 5.9l4.2 4.2M10.1 5.9l-4.2 4.2`,
  export: "M8 10V2.5M5 5.5l3-3 3 3M2.5 9.5v4h11v-4",
  eye: EYE,
  "eye-closed": EYE + SLASH,
  filter: "M2 3h12L9.4 8.4V13L6.6 11.6V8.4z",
  "go-to-file": "M9 2.5H3.5v11h9V6zM9 2.5V6h3.5",
  graph: "M2.5 2v12M2.5 4.5h11M2.5 8h7M2.5 11.5h3.5",
  "graph-line": "M2.5 2.5v11h11M4.5 10.5l3-3.5 2.5 2 3.5-4.5",
  history: CLOCK,
  info: `${CIRCLE}M8 7.4v3.6M8 5v.01`,
  json: "M5.5 4.5L2 8l3.5 3.5M10.5 4.5L14 8l-3.5 3.5",
  key: "M5 8.2a2.7 2.7 0 1 0 0 5.4a2.7 2.7 0 1 0 0-5.4M7 9L13.5 2.5M11 5l2 2",
  "list-tree": "M2.5 3.5h5M5 3.5V12h3M5 7.7h3M9 7.7h4.5M9 12h4.5",
  live: "M8 5.2a2.8 2.8 0 1 0 0 5.6a2.8 2.8 0 1 0 0-5.6",
  link: "M6.5 9.5l3-3M7 4.6l1.2-1.2a3.1 3.1 0 0 1 4.4 4.4L11.4 9M9 11.4l-1.2 1.2a3.1 3.1 0 0 1-4.4-4.4L4.6 7",
  lock: `${PADLOCK}M5.5 7.5v-2a2.5 2.5 0 0 1 5 0v2`,
  muted: `${CIRCLE}M5.4 8h5.2`,
  ok: `${CIRCLE}M5.2 8.2l2 2 3.6-4.1`,
  play: "M4.5 3v10l8.5-5z",
  refresh: "M13 3v3.5H9.5M12.8 6.3A5.2 5.2 0 1 0 13.2 9",
  search: "M7 2.5a4.5 4.5 0 1 0 0 9a4.5 4.5 0 1 0 0-9M10.3 10.3L14 14",
  table: "M2.5 3h11v10h-11zM2.5 6.4h11M2.5 9.7h11M6.5 3v10",
  trash: "M2.5 4.5h11M6 4.5v-2h4v2M4 4.5v9h8v-9M6.7 7v4M9.3 7v4",
  unlock: `${PADLOCK}M5.5 7.5V5a2.5 2.5 0 0 1 4.8-1`,
  warning: "M8 2.4L14.3 13.6H1.7zM8 6.4v3.4M8 11.6v.01",
  watch: CLOCK,
};

export const hasIcon = (name: string | undefined): boolean => name !== undefined && name in PATHS;

/** A decorative icon: its meaning is in the text beside it or in the label of its button. */
export const Icon = ({ name }: { readonly name: string }) => (
  <svg class={`icon icon-${name}`} viewBox="0 0 16 16" aria-hidden="true">
    <path d={PATHS[name] ?? CIRCLE} />
  </svg>
);

/** Does the work when Enter is pressed in an input. A webview without forms has no other way to submit one. */
export const onEnter = (work: () => void) => (event: KeyboardEvent) => {
  if (event.key !== "Enter" || event.isComposing || !(event.target instanceof HTMLInputElement)) return;
  event.preventDefault();
  work();
};

interface IconButtonProps {
  readonly icon: string;
  readonly label: string;
  readonly onPress: () => void;
  readonly class?: string;
}

export const IconButton = ({ icon, label, onPress, class: name = "" }: IconButtonProps) => (
  <button type="button" class={`icon-button ${name}`} aria-label={label} title={label} onClick={onPress}>
    <Icon name={icon} />
  </button>
);

interface ChipProps {
  readonly text: string;
  readonly title?: string;
  /** the label of its button; `{0}` is replaced by the text */
  readonly removeLabel: string;
  readonly onRemove: () => void;
}

/** A choice that can be removed, as an item of a list. */
export const Chip = ({ text, title = text, removeLabel, onRemove }: ChipProps) => (
  <li class="chip">
    <span class="text" title={title}>
      {text}
    </span>
    <IconButton icon="close" label={fill(removeLabel, text)} onPress={onRemove} />
  </li>
);

interface NoteProps {
  readonly icon: "error" | "warning" | "info";
  readonly content?: string;
  /** what follows the text */
  readonly children?: ComponentChildren;
}

/** A line above a table; nothing without content. */
export function Note({ icon, content, children }: NoteProps) {
  if (!content) return null;
  return (
    <div class={icon === "info" ? "strip" : `strip strip-${icon}`} role={icon === "error" ? "alert" : "status"}>
      <Icon name={icon} />
      <p>
        {content} {children}
      </p>
    </div>
  );
}

interface FilterBoxProps {
  readonly value: string;
  readonly words: { readonly filter: string; readonly clearFilter: string };
  readonly onChange: (value: string, isTyping: boolean) => void;
  readonly onKeyDown: (event: KeyboardEvent) => void;
}

/** The input above a table that narrows it. */
export const FilterBox = ({ value, words, onChange, onKeyDown }: FilterBoxProps) => (
  <TextBox
    icon="filter"
    label={words.filter}
    value={value}
    onInput={(typed) => onChange(typed, true)}
    onKeyDown={onKeyDown}
  >
    {value ? <IconButton icon="close" label={words.clearFilter} onPress={() => onChange("", false)} /> : null}
  </TextBox>
);

interface TextBoxProps {
  readonly icon: string;
  readonly label: string;
  readonly value: string;
  readonly onInput: (typed: string) => void;
  readonly onKeyDown: (event: KeyboardEvent) => void;
  /** buttons behind the text */
  readonly children: ComponentChildren;
}

/** An input with an icon before its text. */
export const TextBox = ({ icon, label, value, onInput, onKeyDown, children }: TextBoxProps) => (
  <div class="filter">
    <Icon name={icon} />
    <input
      type="text"
      spellcheck={false}
      placeholder={label}
      aria-label={label}
      value={value}
      onInput={(event) => onInput(event.currentTarget.value)}
      onKeyDown={onKeyDown}
    />
    {children}
  </div>
);

export interface MenuItem {
  readonly id: string;
  readonly label: string;
  readonly icon?: string;
  readonly onPick: () => void;
}

export interface MenuRequest {
  readonly label: string;
  readonly items: readonly MenuItem[];
  /** pixels in the window: where its upper left corner goes, if there is room */
  readonly x: number;
  readonly y: number;
  /** what gets the focus back */
  readonly from: HTMLElement | null;
}

/** Opens a menu over everything. */
export const MenuContext = createContext<(menu: MenuRequest) => void>(() => undefined);
export const useMenu = () => useContext(MenuContext);

export function Menu({ menu, onClose }: { readonly menu: MenuRequest; readonly onClose: () => void }) {
  const box = useRef<HTMLDivElement>(null);

  useLayoutEffect(() => {
    const element = box.current;
    if (!element) return;
    const { width, height } = element.getBoundingClientRect();
    element.style.left = `${Math.max(0, Math.min(menu.x, window.innerWidth - width - 4))}px`;
    element.style.top = `${Math.max(0, Math.min(menu.y, window.innerHeight - height - 4))}px`;
    element.querySelector("button")?.focus();
    const outside = (event: Event) => {
      if (!(event.target instanceof Node && element.contains(event.target))) onClose();
    };
    window.addEventListener("pointerdown", outside, true);
    window.addEventListener("blur", onClose);
    window.addEventListener("resize", onClose);
    return () => {
      window.removeEventListener("pointerdown", outside, true);
      window.removeEventListener("blur", onClose);
      window.removeEventListener("resize", onClose);
    };
  }, [menu, onClose]);

  const leave = () => {
    onClose();
    menu.from?.focus();
  };

  const onKeyDown = (event: KeyboardEvent) => {
    const items = [...(box.current?.querySelectorAll("button") ?? [])];
    const at = document.activeElement instanceof HTMLButtonElement ? items.indexOf(document.activeElement) : -1;
    const next = { ArrowDown: at + 1, ArrowUp: at - 1, Home: 0, End: items.length - 1 }[event.key];
    if (next !== undefined) items.at(next % items.length)?.focus();
    else if (event.key === "Escape" || event.key === "Tab") leave();
    else return;
    event.preventDefault();
    event.stopPropagation();
  };

  return (
    <div class="menu" role="menu" aria-label={menu.label} ref={box} tabIndex={-1} onKeyDown={onKeyDown}>
      {menu.items.map(({ id, label, icon, onPick }) => (
        <button
          key={id}
          type="button"
          role="menuitem"
          tabIndex={-1}
          onClick={() => {
            leave();
            onPick();
          }}
        >
          {icon && hasIcon(icon) ? <Icon name={icon} /> : <span class="icon" />}
          {label}
        </button>
      ))}
    </div>
  );
}

/** Opens further actions below itself. */
export function MoreButton({ label, items }: Pick<MenuRequest, "label" | "items">) {
  const open = useMenu();
  return (
    <button
      type="button"
      class="icon-button"
      aria-label={label}
      aria-haspopup="menu"
      title={label}
      onClick={({ currentTarget }) => {
        const { right, bottom } = currentTarget.getBoundingClientRect();
        open({ label, items, x: right, y: bottom, from: currentTarget });
      }}
    >
      <Icon name="ellipsis" />
    </button>
  );
}

/** Whether a key opens the menu of a column. Browsers on macOS have no key for the context menu. */
export const isMenuKey = ({ key, shiftKey, altKey }: KeyboardEvent): boolean =>
  (key === "F10" && shiftKey) || (key === "ArrowDown" && altKey);

interface ColumnMenuButtonProps {
  readonly label: string;
  readonly onPress: (event: MouseEvent) => void;
}

/** The button in a column's header that opens its menu. It is no tab stop: see `isMenuKey`. */
export const ColumnMenuButton = ({ label, onPress }: ColumnMenuButtonProps) => (
  <button
    type="button"
    class="icon-button column-menu"
    tabIndex={-1}
    aria-label={label}
    aria-haspopup="menu"
    title={label}
    onClick={onPress}
  >
    <Icon name="chevron-down" />
  </button>
);

/** A placeholder for rows, with the reason for waiting. */
export const Skeleton = ({ rows, children }: { readonly rows: number; readonly children?: ComponentChildren }) => (
  <div class="skeleton">
    {children ? <p>{children}</p> : null}
    {Array.from({ length: rows }, (_, row) => (
      // Identical lines have no other key than their index.
      <div key={`line ${row + 1}`} aria-hidden="true" class={`skeleton-line skeleton-${row % 4}`} />
    ))}
  </div>
);

interface FoldingProps {
  readonly collapsed?: boolean;
  readonly title?: string;
  /** what stands beside the title */
  readonly tools?: ComponentChildren;
  readonly children: ComponentChildren;
}

/** A part of the details that can be folded away by its title. */
export function Folding({ title, tools, collapsed, children }: FoldingProps) {
  const [open, setOpen] = useState(!collapsed);
  if (title === undefined) return <div class="section">{children}</div>;
  return (
    <div class="section">
      <div class="section-head">
        <h3>
          <button type="button" class="fold" aria-expanded={open} onClick={() => setOpen(!open)}>
            <Icon name={open ? "chevron-down" : "chevron-right"} />
            <span class="text">{title}</span>
          </button>
        </h3>
        {open ? tools : null}
      </div>
      {open ? children : null}
    </div>
  );
}

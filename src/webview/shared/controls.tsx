import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import type { Action } from "./heading";
import { Icon } from "./icons";
import { fill } from "./text";

/** Does the work when Enter is pressed in an input. A webview without forms has no other way to submit one. */
export const onEnter = (work: () => void) => (event: KeyboardEvent) => {
  if (event.key !== "Enter" || event.isComposing || !(event.target instanceof HTMLInputElement)) return;
  event.preventDefault();
  work();
};

/** The attributes of a scrolling area that may have no control in it, so that the keyboard still reaches it. */
export const SCROLLS_BY_KEYS = { tabIndex: 0 } as const;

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

interface ActionButtonProps {
  readonly action: Omit<Action, "id">;
  readonly onPress: () => void;
}

/** The labelled button of an action. */
export const ActionButton = ({ action: { label, title, isPrimary }, onPress }: ActionButtonProps) => (
  <button type="button" class={isPrimary ? "button" : "button secondary"} title={title} onClick={onPress}>
    {label}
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
  readonly children?: ComponentChildren;
  readonly onKeyDown: (event: KeyboardEvent) => void;
}

/** The input above a table that narrows it. */
export const FilterBox = ({ value, words, onChange, onKeyDown, children }: FilterBoxProps) => (
  <TextBox
    icon="search"
    label={words.filter}
    value={value}
    onInput={(typed) => onChange(typed, true)}
    onKeyDown={onKeyDown}
  >
    {children}
    {value ? <IconButton icon="close" label={words.clearFilter} onPress={() => onChange("", false)} /> : null}
  </TextBox>
);

/** Says inside a search box how its text was understood. A press takes it the other way. */
export const ModeButton = ({ action: { label, title }, onPress }: ActionButtonProps) => (
  <button type="button" class="filter-mode" title={title} onClick={onPress}>
    {label}
  </button>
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
  /** A muted remark after the title. */
  readonly note?: string;
  /** what stands beside the title */
  readonly tools?: ComponentChildren;
  readonly children: ComponentChildren;
}

/** A part of the details that can be folded away by its title. */
export function Folding({ title, note, tools, collapsed, children }: FoldingProps) {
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
        {note ? <span class="muted">{note}</span> : null}
        {open ? tools : null}
      </div>
      {open ? children : null}
    </div>
  );
}

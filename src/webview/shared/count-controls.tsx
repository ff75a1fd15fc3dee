import { useId, useLayoutEffect, useRef, useState } from "preact/hooks";
import { Chip, onEnter } from "./controls";
import type { CountChoices, CountWords } from "./count";
import { Icon } from "./icons";
import type { MenuItem } from "./menu";
import { Popover } from "./popover";
import { fill, visibleText } from "./text";

export interface CountProps {
  /** undefined: nothing is counted */
  readonly count: CountChoices | undefined;
  readonly words: CountWords;
  readonly onChange: (count: CountChoices | undefined) => void;
}

/** The entries of a column's menu. Among the rows of a group, the column can split the groups further. */
export function buildCountItems(field: string, { count, words, onChange }: CountProps): MenuItem[] {
  const start = (onlyDuplicates: boolean) => () => onChange({ by: [field], onlyDuplicates });
  const items: MenuItem[] = [
    { id: "count", label: words.countByColumn, icon: "graph", onPick: start(false) },
    { id: "duplicates", label: words.onlyDuplicates, icon: "copy", onPick: start(true) },
  ];
  if (count?.by.length !== 1 || count.by.includes(field)) return items;
  const add = () => onChange({ ...count, by: [...count.by, field], group: undefined });
  return [...items, { id: "also", label: words.alsoByColumn, icon: "add", onPick: add }];
}

interface CountMenuProps extends CountProps {
  /** suggestions; any other path can be typed */
  readonly fields: readonly string[];
  /** suggestions for the measure; absent: `fields` */
  readonly numericFields?: readonly string[];
}

/** Counts by one or two fields that need not be columns, with an optional measure. */
export function CountMenu({ onChange, ...props }: CountMenuProps) {
  return (
    <Popover label={props.words.count} isChosen={props.count !== undefined} opens="dialog">
      {(close) => (
        <CountForm
          {...props}
          onChange={(count) => {
            close();
            onChange(count);
          }}
        />
      )}
    </Popover>
  );
}

function CountForm({ count, words, fields, numericFields = fields, onChange }: CountMenuProps) {
  const [first, setFirst] = useState(count?.by[0] ?? "");
  const [second, setSecond] = useState(count?.by[1] ?? "");
  const [measure, setMeasure] = useState(count?.measure ?? "");
  const [onlyDuplicates, setOnlyDuplicates] = useState(count?.onlyDuplicates ?? false);
  const form = useRef<HTMLDivElement>(null);
  const focusFirst = () => form.current?.querySelector("input")?.focus();
  useLayoutEffect(focusFirst, []);
  // The name of a column may begin or end with a space.
  const clean = (typed: string) => (fields.includes(typed) ? typed : typed.trim());
  const start = () => {
    const by = [...new Set([first, second].map(clean).filter(Boolean))];
    if (by.length || clean(measure)) onChange({ by, measure: clean(measure) || undefined, onlyDuplicates });
    else focusFirst();
  };
  return (
    <div class="facet-box form" role="dialog" aria-label={words.count} ref={form} onKeyDown={onEnter(start)}>
      <FieldInput label={words.countBy} value={first} fields={fields} onInput={setFirst} />
      <FieldInput label={words.andBy} value={second} fields={fields} onInput={setSecond} />
      <FieldInput label={words.measure} value={measure} fields={numericFields} onInput={setMeasure} />
      <label class="check-line">
        <input type="checkbox" checked={onlyDuplicates} onChange={() => setOnlyDuplicates(!onlyDuplicates)} />
        {words.onlyDuplicates}
      </label>
      <button type="button" class="button" onClick={start}>
        {words.count}
      </button>
    </div>
  );
}

interface FieldInputProps {
  readonly label: string;
  readonly value: string;
  readonly fields: readonly string[];
  readonly onInput: (typed: string) => void;
}

function FieldInput({ label, value, fields, onInput }: FieldInputProps) {
  const id = useId();
  return (
    <label>
      {label}
      <input
        type="text"
        list={id}
        spellcheck={false}
        value={value}
        onInput={(event) => onInput(event.currentTarget.value)}
      />
      <datalist id={id}>
        {fields.map((name) => (
          <option key={name} value={name} />
        ))}
      </datalist>
    </label>
  );
}

/** The chips of a count, as items of a list: what is counted, or the group whose rows are shown. */
export function CountChips({ count, words, onChange }: CountProps) {
  const back = useRef<HTMLButtonElement>(null);
  // The table of groups had the focus, and is about to disappear.
  useLayoutEffect(() => {
    if (document.hasFocus()) back.current?.focus();
  }, [count?.group?.id]);
  if (!count) return null;
  const { by, measure, onlyDuplicates, group } = count;
  const chip = (text: string, next: CountChoices | undefined) => (
    <Chip text={visibleText(text)} removeLabel={words.removeChip} onRemove={() => onChange(next)} />
  );
  if (group) {
    const groups = { ...count, group: undefined };
    return (
      <>
        <li>
          <button type="button" class="text-button" ref={back} onClick={() => onChange(groups)}>
            <Icon name="arrow-left" />
            {words.backToGroups}
          </button>
        </li>
        {group.label ? chip(group.label, groups) : null}
      </>
    );
  }
  return (
    <>
      {by.length ? chip(fill(words.countedBy, by.join(", ")), undefined) : null}
      {measure === undefined
        ? null
        : chip(fill(words.measured, measure), by.length ? { ...count, measure: undefined } : undefined)}
      <li>
        <label class="check-line">
          <input
            type="checkbox"
            checked={onlyDuplicates}
            onChange={() => onChange({ ...count, onlyDuplicates: !onlyDuplicates })}
          />
          {words.onlyDuplicates}
        </label>
      </li>
    </>
  );
}

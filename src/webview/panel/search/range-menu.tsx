import { useState } from "preact/hooks";
import { TIME_EXAMPLES } from "../../../core/input/time-examples";
import { MINUTE_MS } from "../../../core/time-units";
import { Popover } from "../../shared/popover";
import { fill } from "../../shared/text";
import { spell } from "../format";
import { usePanel } from "../hooks";
import type { Status } from "../protocol/messages";
import type { Bound, SearchChoices } from "../protocol/search";
import type { Words } from "../words";
import { formatPeriod, readWallTime } from "./period";

interface RangeProps {
  readonly search: SearchChoices;
  readonly onChange: (change: Partial<SearchChoices>) => void;
}

interface RangeMenuProps extends RangeProps {
  /** repeated in the menu, which covers the panel's own message */
  readonly problem: Status["problem"];
}

const AGO = [MINUTE_MS, 10 * MINUTE_MS, 60 * MINUTE_MS, 24 * 60 * MINUTE_MS];

/** Where the search begins and ends, in which partitions, and in which order. */
export function RangeMenu({ search, problem, onChange }: RangeMenuProps) {
  const panel = usePanel();
  const { words } = panel;
  const { from, to, partitions, order } = search;
  const [first, last] = [from, to].map(readWallTime);
  const bounds =
    first !== undefined && last !== undefined
      ? formatPeriod(first, last, panel)
      : `${boundText(from, words, words.beginning)} – ${boundText(to, words, words.end)}`;
  const isBounded = from.kind !== "open" || to.kind !== "open";
  const isChosen = isBounded || partitions !== "";
  const says = [
    ...(isBounded ? [bounds] : []),
    ...(partitions ? [`${words.partitions} ${partitions}`] : []),
    order === "newest" ? words.newest : words.oldest,
  ].join(" · ");
  return (
    <Popover label={words.range} says={says} hidesLabel isChosen={isChosen} opens="dialog">
      {() => (
        <fieldset class="facet-box form" aria-label={words.range}>
          <BoundField
            label={words.from}
            open={words.beginning}
            bound={from}
            onChange={(bound) => onChange({ from: bound })}
          />
          <BoundField label={words.to} open={words.end} bound={to} onChange={(bound) => onChange({ to: bound })} />
          <label for="partitions">
            {words.partitions}
            <DraftInput
              id="partitions"
              value={partitions}
              placeholder={`${words.all}; 0, 3-5`}
              onCommit={(typed) => onChange({ partitions: typed.trim() })}
            />
          </label>
          <label>
            {words.order}
            <select
              value={order}
              onChange={(event) => onChange({ order: event.currentTarget.value === "oldest" ? "oldest" : "newest" })}
            >
              <option value="newest">{words.newest}</option>
              <option value="oldest">{words.oldest}</option>
            </select>
          </label>
          {problem ? (
            <p class="form-problem">
              {problem.what} {problem.fix}
            </p>
          ) : null}
        </fieldset>
      )}
    </Popover>
  );
}

interface BoundProps {
  readonly label: string;
  /** the name of the end of the log that is meant if nothing is chosen */
  readonly open: string;
  readonly bound: Bound;
  readonly onChange: (bound: Bound) => void;
}

function BoundField({ label, open, bound, onChange }: BoundProps) {
  const { words } = usePanel();
  const options = listBounds(words, open);
  return (
    <label>
      {label}
      <select
        value={options.findIndex(({ bound: { kind }, bound: one }) =>
          TYPED.includes(kind) ? kind === bound.kind : JSON.stringify(one) === JSON.stringify(bound),
        )}
        onChange={(event) => onChange(options[Number(event.currentTarget.value)]?.bound ?? { kind: "open" })}
      >
        {options.map(({ text }, index) => (
          <option key={text} value={index}>
            {text}
          </option>
        ))}
      </select>
      <TypedBound label={label} bound={bound} onChange={onChange} />
    </label>
  );
}

const TYPED: readonly string[] = ["time", "offset", "group"];

function TypedBound({ label, bound, onChange }: Omit<BoundProps, "open">) {
  const { words } = usePanel();
  switch (bound.kind) {
    case "time":
      return (
        <DraftInput
          placeholder={TIME_EXAMPLES}
          title={TIME_EXAMPLES}
          aria-label={`${label}: ${words.time}`}
          value={bound.at}
          onCommit={(typed) => onChange({ kind: "time", at: typed.trim() })}
        />
      );
    case "offset":
      return (
        <DraftInput
          aria-label={`${label}: ${words.offset}`}
          value={bound.offset}
          onCommit={(typed) => onChange({ kind: "offset", offset: typed.trim() })}
        />
      );
    case "group":
      return (
        <DraftInput
          aria-label={`${label}: ${words.group}`}
          value={bound.group}
          onCommit={(typed) => onChange({ kind: "group", group: typed })}
        />
      );
    default:
      return null;
  }
}

interface DraftProps {
  readonly id?: string;
  readonly value: string;
  readonly placeholder?: string;
  readonly title?: string;
  readonly "aria-label"?: string;
  readonly onCommit: (typed: string) => void;
}

/** Keeps what is being typed until Enter or blur. Otherwise each update of a running search would reset it. */
function DraftInput({ value, onCommit, ...attributes }: DraftProps) {
  const [draft, setDraft] = useState<string>();
  return (
    <input
      {...attributes}
      type="text"
      spellcheck={false}
      value={draft ?? value}
      onInput={({ currentTarget }) => setDraft(currentTarget.value)}
      onChange={({ currentTarget }) => {
        onCommit(currentTarget.value);
        setDraft(undefined);
      }}
    />
  );
}

function listBounds(words: Words, open: string): readonly { readonly text: string; readonly bound: Bound }[] {
  const bounds: readonly Bound[] = [
    { kind: "open" },
    ...AGO.map((ms) => ({ kind: "ago", ms }) as const),
    { kind: "day", days: 0 },
    { kind: "day", days: 1 },
    { kind: "time", at: "" },
    { kind: "offset", offset: "" },
    { kind: "group", group: "" },
  ];
  return bounds.map((bound) => ({ text: boundText(bound, words, open), bound }));
}

function boundText(bound: Bound, words: Words, open: string): string {
  switch (bound.kind) {
    case "open":
      return open;
    case "ago":
      return fill(words.ago, spell(bound.ms, words));
    case "day":
      return bound.days === 0 ? words.today : words.yesterday;
    case "time":
      return bound.at.replace(/T(?=\d)/, " ") || words.atTime;
    case "offset":
      return bound.offset ? `${words.offset} ${bound.offset}` : words.atOffset;
    case "group":
      return bound.group || words.atGroup;
  }
}

import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { Chip, FilterBox, ModeButton } from "../shared/controls";
import { CountChips, CountMenu } from "../shared/count-controls";
import { FIELDS_TAB } from "../shared/fields";
import type { Fact, Heading } from "../shared/heading";
import { Icon } from "../shared/icons";
import type { MenuItem } from "../shared/menu";
import { PageHeader } from "../shared/page-header";
import { figure, fill, visibleText } from "../shared/text";
import { CountLine, listColumnNames, toCountProps } from "./count-status";
import type { DataFilter } from "./filter";
import { showsGroups, type TableProps } from "./model";
import type { DataFrame } from "./protocol";
import { SearchLine } from "./search-status";
import { RunOnSpark } from "./spark-status";

/** The facts about the table, and the actions for all of it. */
export function Header({ model, state, frame }: TableProps) {
  const { words } = frame;
  const { showsFields = false } = state;
  const compare = { id: "compare", label: words.compareWith, onPick: () => model.send({ type: "compare" }) };
  return (
    <PageHeader
      heading={{ ...buildHeading({ state, frame }), profiles: state.profile && [state.profile] }}
      onAction={() => model.send({ type: "switchProfile", showsFields })}
      tabs={{
        all: [
          { id: "rows", label: words.rowsTab },
          { id: FIELDS_TAB, label: words.fieldsTab },
        ],
        selected: showsFields ? FIELDS_TAB : "rows",
      }}
      onTab={(next) => model.showFields(next === FIELDS_TAB)}
      more={{ label: words.more, items: [...listMenuItems({ model, state, frame }), compare] }}
    />
  );
}

export function listMenuItems({ model, state, frame }: TableProps): readonly MenuItem[] {
  const { words, hasSchema, options = [] } = frame;
  const sendGroups = (type: "copyGroups" | "exportGroups") => () =>
    model.send({ type, groups: state.counted?.view?.groups.map(({ id }) => id) ?? [] });
  const spark: readonly MenuItem[] = frame.spark
    ? [{ id: "pyspark", label: words.copyAsPySpark, icon: "copy", onPick: () => model.askSpark("copy") }]
    : [];
  const schema: readonly MenuItem[] = hasSchema
    ? [{ id: "schema", label: words.openSchema, icon: "go-to-file", onPick: () => model.send({ type: "schema" }) }]
    : [];
  if (state.showsFields)
    return [
      { id: "copy", label: words.copy, icon: "copy", onPick: () => model.send({ type: "copyFields" }) },
      { id: "export", label: words.export, icon: "export", onPick: () => model.send({ type: "exportFields" }) },
      ...schema,
    ];
  if (showsGroups(state))
    return [
      { id: "copy", label: words.copy, icon: "copy", onPick: sendGroups("copyGroups") },
      { id: "export", label: words.export, icon: "export", onPick: sendGroups("exportGroups") },
      ...spark,
    ];
  return [
    { id: "export", label: words.export, icon: "export", onPick: () => model.exportRows() },
    ...spark,
    ...schema,
    ...(options.length && !showsOptions({ state, frame })
      ? [{ id: "options", label: words.textOptions, icon: "settings", onPick: () => model.showOptions() }]
      : []),
  ];
}

/** A warning or a single column suggests that the detection has failed. */
const showsOptions = ({ state, frame: { columns, options = [] } }: Omit<TableProps, "model">): boolean =>
  state.wantsOptions || state.problem !== undefined || columns.length < 2 || options.some(({ isChosen }) => isChosen);

/** The search box, and all else that narrows or counts the rows. */
export function Toolbar({ model, state, frame, showsCount }: TableProps & { readonly showsCount?: boolean }) {
  const { words, columns } = frame;
  const { search, showsFields, counted } = state;
  const counting = showsFields ? undefined : state.counting;
  const names = useMemo(() => listColumnNames(columns), [columns]);
  const countProps = toCountProps({ model, state, frame });
  const conditions = search?.conditions ?? [];
  const rows = showsCount && !search && !counting ? countRows({ state, frame }) : undefined;
  return (
    <div class="toolbar data-toolbar">
      <div class="tools" role="toolbar" aria-label={frame.title}>
        <SearchBox
          model={model}
          sought={search?.text || undefined}
          meaning={search?.meaning ?? search?.kind ?? counted?.kind}
          words={words}
        />
        {showsFields ? null : (
          <>
            <input
              class="go-to-row"
              type="text"
              inputMode="numeric"
              placeholder={words.goToRow}
              aria-label={words.goToRow}
              onKeyDown={(event) => {
                const row = Number(event.currentTarget.value.replace(/\D/g, ""));
                if (event.key === "Enter" && row > 0) model.goTo(row - 1);
              }}
            />
            <CountMenu fields={names} numericFields={names.filter((_, at) => columns[at]?.numeric)} {...countProps} />
            <div class="tools-end">
              {rows ? <span class="muted extent">{fill(rows.text, rows.value ?? "")}</span> : null}
              {search && !showsGroups(state) ? (
                <SearchLine model={model} state={state} search={search} frame={frame} />
              ) : null}
              <RunOnSpark model={model} state={state} frame={frame} />
            </div>
          </>
        )}
      </div>
      {showsOptions({ state, frame }) ? <TextOptions model={model} frame={frame} /> : null}
      {counting || conditions.length ? (
        <ul class="tools conditions">
          {conditions.map((condition) => (
            <Chip
              key={condition}
              text={visibleText(condition)}
              removeLabel={words.removeChip}
              onRemove={() => model.filter({ conditions: conditions.filter((other) => other !== condition) })}
            />
          ))}
          {counting ? <CountChips {...countProps} /> : null}
        </ul>
      ) : null}
      {counting && showsGroups(state) ? <CountLine model={model} state={state} frame={frame} /> : null}
    </div>
  );
}

type CountFact = Fact & { readonly value?: string };

const toFact = (number: number, locale: string, text: string, one?: string): CountFact =>
  number === 1 && one ? { text: one } : { text, value: figure(number, locale) };

function countRows({
  state: { known, isComplete },
  frame: { words, locale },
}: Omit<TableProps, "model">): CountFact | undefined {
  if (isComplete) return toFact(known, locale, words.rows, words.oneRow);
  return known > 0 ? toFact(known, locale, words.rowsSoFar) : undefined;
}

function buildHeading({ state, frame }: Omit<TableProps, "model">): Heading {
  const { title, words, locale, columns, facts } = frame;
  const rows = countRows({ state, frame });
  return {
    name: title,
    icon: "table",
    badge: facts[0]?.value,
    facts: [...(rows ? [rows] : []), toFact(columns.length, locale, words.columns, words.oneColumn)],
  };
}

/** Milliseconds without typing after which a search starts, since it reads the table from its first row. */
const TYPING_PAUSE = 400;

interface SearchBoxProps extends Pick<TableProps, "model"> {
  /** the text whose matches are shown */
  readonly sought: string | undefined;
  /** How that text is read. Undefined until the host has said so. */
  readonly meaning: DataFilter["meaning"];
  readonly words: DataFrame["words"];
}

function SearchBox({ model, sought, meaning, words }: SearchBoxProps) {
  const [text, setText] = useState(sought ?? "");
  const timer = useRef<ReturnType<typeof setTimeout> | undefined>(undefined);
  // The search may have been ended or replaced somewhere else.
  useLayoutEffect(() => setText(sought ?? ""), [sought]);
  const search = (now: string, isTyping: boolean) => {
    setText(now);
    clearTimeout(timer.current);
    if (isTyping) timer.current = setTimeout(() => model.search(now), TYPING_PAUSE);
    else if (now !== (sought ?? "")) model.search(now);
  };
  const mode =
    meaning === "text"
      ? { label: words.asText, title: words.switchToCondition }
      : { label: words.asCondition, title: words.switchToText };
  const switchMeaning = () => {
    clearTimeout(timer.current);
    model.filter({ text, meaning: meaning === "text" ? "condition" : "text" });
  };
  return (
    <FilterBox
      value={text}
      words={words}
      onChange={search}
      onKeyDown={(event) => {
        if (event.key !== "Enter" && event.key !== "Escape" && event.key !== "ArrowDown") return;
        search(event.key === "Escape" ? "" : text, false);
        document.querySelector<HTMLElement>(".list table")?.focus({ preventScroll: true });
        event.preventDefault();
        event.stopPropagation();
      }}
    >
      {sought && meaning ? <ModeButton action={mode} onPress={switchMeaning} /> : null}
    </FilterBox>
  );
}

/** How a text table was read. Each option is a button that changes it. */
function TextOptions({ model, frame: { options = [], chosen, words } }: Omit<TableProps, "state">) {
  if (options.length === 0) return null;
  return (
    <div class="tools data-options" role="toolbar" aria-label={words.textOptions}>
      {options.map(({ name, label, value, isChosen }) => (
        <button
          key={name}
          type="button"
          class="text-button"
          aria-haspopup="listbox"
          title={isChosen ? words.chosen : words.detected}
          onClick={() => model.send({ type: "option", name })}
        >
          <span class="muted">{label}:</span> {isChosen ? <strong>{value}</strong> : value}
          <Icon name="chevron-down" />
        </button>
      ))}
      {chosen !== undefined && options.some(({ isChosen }) => isChosen) ? (
        <button type="button" class="link" onClick={() => model.send({ type: "remember" })}>
          {words.remember}
        </button>
      ) : null}
    </div>
  );
}

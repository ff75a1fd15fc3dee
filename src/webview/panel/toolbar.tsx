import { ActionButton, FilterBox, ModeButton } from "../shared/controls";
import { Icon } from "../shared/icons";
import { figure, fill } from "../shared/text";
import { Ticking } from "./cell";
import { FacetMenus } from "./facets";
import { FieldMenu } from "./field-menu";
import { isNarrowed } from "./lines";
import type { LinesProps } from "./model";
import type { Scan } from "./protocol/messages";
import { TrailingLink } from "./trailing-link";

/** The row above a table: what narrows it, then which rows it has, and what can be done with them. */
export function Toolbar(props: LinesProps) {
  const { model, state, frame } = props;
  const { words, views, periods, filterMode } = frame;
  const { filter, view = views?.[0]?.id } = state.choices;
  const narrow = (to: string, isTyping: boolean) => model.choose({ filter: to }, isTyping);
  return (
    <div class="tools" role="toolbar" aria-label={frame.title}>
      <FilterBox
        value={filter}
        words={words}
        onChange={narrow}
        onKeyDown={(event) => {
          if (event.key !== "Escape" || filter === "") return;
          narrow("", false);
          event.stopPropagation();
        }}
      >
        {filterMode ? <ModeButton action={filterMode} onPress={() => model.act(filterMode.id, "")} /> : null}
      </FilterBox>
      {views ? (
        <select
          aria-label={words.view}
          title={words.view}
          value={view}
          onChange={(event) => model.choose({ view: event.currentTarget.value, sort: undefined })}
        >
          {views.map(({ id, label }) => (
            <option key={id} value={id}>
              {label}
            </option>
          ))}
        </select>
      ) : null}
      {periods ? (
        <select
          aria-label={words.period}
          title={words.period}
          value={periods.offered.find(({ ms }) => ms === state.choices.periodMs)?.ms ?? periods.selected}
          onChange={(event) => model.choose({ periodMs: Number(event.currentTarget.value) })}
        >
          {periods.offered.map(({ ms, label }) => (
            <option key={ms} value={ms}>
              {label}
            </option>
          ))}
        </select>
      ) : null}
      <FacetMenus model={model} state={state} />
      <FieldMenu {...props} />
      <div class="tools-end">
        <Extent {...props} />
        <TableButtons {...props} />
      </div>
    </div>
  );
}

/** Says nothing if the table has all rows. */
function Extent({ model, state: { taken, store, choices }, frame: { words, locale, filtering }, lines }: LinesProps) {
  const { extent, scan } = taken ?? {};
  const [all, shown] = [store.rows.length, lines.length];
  return (
    <>
      {scan ? <ScanLine scan={scan} /> : null}
      {all === shown || !isNarrowed(choices) || filtering === "group" ? null : (
        <span class="muted extent">
          {fill(all === 1 ? words.rowsOfOne : words.rowsOf, figure(shown, locale), figure(all, locale))}
        </span>
      )}
      {extent ? (
        <span class="muted extent" title={extent.note}>
          {extent.tone ? <Icon name={extent.tone} /> : null}
          {extent.text}
          <TrailingLink link={extent.link} onAction={model.act} />
        </span>
      ) : null}
    </>
  );
}

/** The buttons for the rows that match the filter, or else those of the table. */
export function TableButtons({
  model,
  state: { choices },
  frame: { locale, toolbar, selection = [] },
  lines,
}: LinesProps) {
  const onMatching = selection.flatMap(({ id, matching }) => (matching ? { id, ...matching } : []));
  if (onMatching.length === 0 || !isNarrowed(choices))
    return toolbar?.map((action) => (
      <ActionButton key={action.id} action={action} onPress={() => model.act(action.id, "")} />
    ));
  const rows = lines.map(({ row }) => row.id);
  return (rows.length ? onMatching : []).map(({ id, label, title }) => (
    <ActionButton
      key={id}
      action={{ title, label: fill(label, figure(rows.length, locale)) }}
      onPress={() => model.post({ type: "actionOnAll", action: id, rows })}
    />
  ));
}

/** The progress of the scan, and the time since the last complete one. */
function ScanLine({ scan: { text, complete } }: { readonly scan: Scan }) {
  return (
    <span class="muted scan">
      {text}
      {complete ? <Ticking at={complete.at} up say={(duration) => ` ${fill(complete.text, duration)}`} /> : null}
    </span>
  );
}

import { ActionButton, FilterBox, ModeButton } from "../shared/controls";
import { Icon } from "../shared/icons";
import { MoreButton } from "../shared/menu";
import { figure, fill } from "../shared/text";
import { Ticking } from "./cell";
import { FacetMenus } from "./facets";
import { FieldMenu } from "./field-menu";
import { bindToSelection, hasSelection, listChecked } from "./item-actions";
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
      <FieldMenu fields={state.taken?.fields} onChoose={(fields) => model.choose({ fields })} />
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

/**
 * The buttons for the checked rows, or else for those that match the filter, or else those of the table. A checked row
 * that a filter hides is not acted on.
 */
export function TableButtons({
  model,
  state: { checked, choices },
  frame: { words, locale, toolbar, selection = [] },
  lines,
}: LinesProps) {
  const listed = selection.length ? lines.map(({ row }) => row.id) : [];
  const chosen = hasSelection(model.state) ? listChecked(lines, checked) : [];
  const rows = chosen.map(({ id }) => id);
  const onMatching = selection.flatMap(({ id, matching }) => (matching ? { id, ...matching } : []));
  if (rows.length === 0 && onMatching.length && isNarrowed(choices))
    return (listed.length ? onMatching : []).map(({ id, label, title }) => (
      <ActionButton
        key={id}
        action={{ title, label: fill(label, figure(listed.length, locale)) }}
        onPress={() => model.post({ type: "actionOnAll", action: id, rows: listed })}
      />
    ));
  if (rows.length === 0)
    return toolbar?.map((action) => (
      <ActionButton key={action.id} action={action} onPress={() => model.act(action.id, "")} />
    ));
  const count = figure(rows.length, locale);
  const shared = bindToSelection(model, chosen).filter(({ id }) => !selection.some((own) => own.id === id));
  const others = shared.filter(({ icon }) => !icon);
  return (
    <>
      <span class="muted">{fill(words.selected, count)}</span>
      {selection.map(({ id, label, labelForOne = label, ...action }) => (
        <ActionButton
          key={id}
          action={{ ...action, label: fill(rows.length === 1 ? labelForOne : label, count) }}
          onPress={() => model.post({ type: "actionOnAll", action: id, rows })}
        />
      ))}
      {shared.map(
        ({ id, label, icon, onPick }) => icon && <ActionButton key={id} action={{ label }} onPress={onPick} />,
      )}
      {others.length ? <MoreButton label={words.selectionActions} items={others} /> : null}
    </>
  );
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

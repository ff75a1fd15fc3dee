import { useLayoutEffect, useState } from "preact/hooks";
import { FIELDS_TAB } from "../shared/fields";
import { Popover } from "../shared/popover";
import { figure, fill, visibleText } from "../shared/text";
import type { PanelProps } from "./model";
import { FIELD } from "./protocol/table";

/** Chooses the fields that have a column. */
export function FieldMenu({ model, state: { taken }, frame: { words, locale, tabs } }: PanelProps) {
  const fields = taken?.fields;
  const shown = fields?.columns.map(({ id }) => id.slice(FIELD.length)) ?? [];
  // The next click can come before the host has sent the columns for the last one.
  const [pending, setPending] = useState<readonly string[]>();
  const isConfirmed = JSON.stringify(pending) === JSON.stringify(shown);
  useLayoutEffect(() => {
    if (isConfirmed) setPending(undefined);
  }, [isConfirmed]);
  if (!fields?.offered.length) return null;
  const names = pending ?? shown;
  const choose = (next: readonly string[] | undefined) => {
    setPending(next);
    model.chooseColumns(next);
  };
  const all = fields.offered.length;
  const says = names.length < all ? fill(words.someOf, figure(names.length, locale), figure(all, locale)) : undefined;
  return (
    <Popover label={words.columns} says={says} opens="dialog">
      {() => (
        <fieldset class="facet-box" aria-label={words.columns}>
          <div class="facet-list">
            {fields.offered.map(({ name, label }) => (
              <label key={name} class="option check-line">
                <input
                  type="checkbox"
                  checked={names.includes(name)}
                  onChange={() => choose(names.includes(name) ? names.filter((one) => one !== name) : [...names, name])}
                />
                <span class="text">{visibleText(label)}</span>
              </label>
            ))}
          </div>
          <button type="button" class="link" onClick={() => choose(undefined)}>
            {words.automaticColumns}
          </button>
          <button type="button" class="link" onClick={() => choose([])}>
            {words.noColumns}
          </button>
          {tabs?.all.some(({ id }) => id === FIELDS_TAB) ? (
            <p class="muted">
              {words.loadedFields}{" "}
              <button type="button" class="link" onClick={() => model.selectTab(FIELDS_TAB)}>
                {words.allFields}
              </button>
            </p>
          ) : null}
        </fieldset>
      )}
    </Popover>
  );
}

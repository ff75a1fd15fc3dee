import { useLayoutEffect, useState } from "preact/hooks";
import { Popover } from "../shared/popover";
import { visibleText } from "../shared/text";
import { usePanel } from "./hooks";
import { FIELD, type Fields } from "./protocol/table";

interface FieldMenuProps {
  readonly fields: Fields | undefined;
  /** @param names undefined: the host chooses again */
  readonly onChoose: (names: readonly string[] | undefined) => void;
}

/** Chooses the fields that have a column. */
export function FieldMenu({ fields, onChoose }: FieldMenuProps) {
  const { words } = usePanel();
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
    onChoose(next);
  };
  return (
    <Popover label={words.columns} opens="dialog">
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
        </fieldset>
      )}
    </Popover>
  );
}

import { useLayoutEffect, useRef } from "preact/hooks";
import { IconButton } from "../shared/controls";
import type { Adding, PanelModel } from "./model";
import "./new-row.css";

/** The row that adds an entry. Its texts are text areas, since an input would drop pasted line breaks. */
export function NewRowEditor({ model, adding }: { readonly model: PanelModel; readonly adding: Adding | undefined }) {
  const row = useRef<HTMLTableCellElement>(null);
  useLayoutEffect(() => {
    if (!adding?.isSaving && !row.current?.contains(document.activeElement))
      row.current?.querySelector("textarea")?.focus();
  }, [adding?.isSaving]);
  if (!adding) return null;

  const { inputs, values, words, isSaving } = adding;
  const set = (id: string, value: string) => model.add({ ...adding, values: { ...values, [id]: value } });
  const discard = () => isSaving || model.add(undefined);
  const onKeyDown = (event: KeyboardEvent) => {
    const { key, target, shiftKey, isComposing } = event;
    const isEnter = key === "Enter" && !shiftKey && target instanceof HTMLTextAreaElement;
    if (isComposing || (!isEnter && key !== "Escape")) return;
    event.preventDefault();
    event.stopPropagation();
    const next = isEnter && target.nextElementSibling;
    if (!isEnter) discard();
    else if (next instanceof HTMLTextAreaElement && next.value === "") next.focus();
    else model.saveAdded();
  };
  return (
    <td class="new-row" ref={row} onKeyDown={onKeyDown}>
      {inputs.map(({ id, label, grow, options }) =>
        options ? (
          <select
            key={id}
            aria-label={label}
            disabled={isSaving}
            value={values[id]}
            onChange={(event) => set(id, event.currentTarget.value)}
          >
            {options.map((option) => (
              <option key={option.value} value={option.value}>
                {option.label}
              </option>
            ))}
          </select>
        ) : (
          <textarea
            key={id}
            class="cell-editor"
            style={{ flexGrow: grow }}
            spellcheck={false}
            aria-label={label}
            placeholder={label}
            readOnly={isSaving}
            value={values[id]}
            onInput={(event) => set(id, event.currentTarget.value)}
          />
        ),
      )}
      <IconButton icon="check" label={words.save} onPress={() => model.saveAdded()} />
      <IconButton icon="close" label={words.cancel} onPress={discard} />
    </td>
  );
}

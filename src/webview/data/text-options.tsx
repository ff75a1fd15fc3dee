import { Icon } from "../shared/icons";
import type { TableProps } from "./model";

/** How a text table was read. Each option is a button that changes it. */
export function TextOptions({ model, frame: { options = [], chosen, words } }: Omit<TableProps, "state">) {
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

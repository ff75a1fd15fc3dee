import { Icon } from "../../shared/icons";
import type { PanelProps } from "../model";
import { EVERYTHING } from "./choices";

/** The button in the header that follows new records. */
export function LiveSwitch({ model, state, frame: { words, profiler, withoutLive } }: PanelProps) {
  const { search = EVERYTHING } = state.choices;
  const { live, count } = search;
  if ((count && !profiler) || (withoutLive && !live)) return null;
  return (
    <button
      type="button"
      class="text-button"
      aria-pressed={live}
      onClick={() => model.search({ ...search, live: !live })}
    >
      <Icon name="live" />
      {words.live}
    </button>
  );
}

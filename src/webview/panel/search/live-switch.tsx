import { IconButton } from "../../shared/controls";
import { Icon } from "../../shared/icons";
import type { PanelProps } from "../model";
import { EVERYTHING } from "./choices";

/** The buttons in the header that keep a search current: Live, and beside it Notify on Match or Refresh Now. */
export function LiveSwitch({ model, state, frame: { words, profiler, withoutLive } }: PanelProps) {
  const { search = EVERYTHING, notifies = false } = state.choices;
  const { live, count } = search;
  return (
    <>
      {(count && !profiler) || (withoutLive && !live) ? null : (
        <button
          type="button"
          class="text-button"
          aria-pressed={live}
          onClick={() => model.search({ ...search, live: !live })}
        >
          <Icon name={live ? "live" : "play"} />
          {words.live}
        </button>
      )}
      {live && !withoutLive && !profiler ? (
        <button
          type="button"
          class="icon-button notify"
          aria-label={words.notify}
          aria-pressed={notifies}
          title={`${words.notify}\n${words.notifyHelp}`}
          onClick={() => model.choose({ notifies: !notifies })}
        >
          <Icon name="bell" />
        </button>
      ) : null}
      {live || profiler ? null : <IconButton icon="refresh" label={words.now} onPress={() => model.search()} />}
    </>
  );
}

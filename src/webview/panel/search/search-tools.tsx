import { Icon } from "../../shared/icons";
import { FacetMenus } from "../facets";
import { usePanel } from "../hooks";
import type { PanelModel, PanelProps } from "../model";
import { SearchBar } from "./search-bar";
import { SearchProgress } from "./search-progress";

/** What stands between the heading and the table of a panel that searches. */
export function SearchTools({ model, state, frame }: PanelProps) {
  const { choices, taken } = state;
  return (
    <>
      <SearchBar model={model} state={state} />
      <SearchProgress model={model} summary={taken?.summary ?? frame.title} search={taken?.search}>
        <FacetMenus model={model} state={state} />
        {choices.search?.live && !frame.withoutLive && !frame.profiler ? (
          <NotifySwitch model={model} isOn={choices.notifies === true} />
        ) : null}
      </SearchProgress>
    </>
  );
}

function NotifySwitch({ model, isOn }: { readonly model: PanelModel; readonly isOn: boolean }) {
  const { words } = usePanel();
  return (
    <button
      type="button"
      class="text-button notify"
      aria-pressed={isOn}
      title={words.notifyHelp}
      onClick={() => model.choose({ notifies: !isOn })}
    >
      <Icon name="bell" />
      {words.notify}
    </button>
  );
}

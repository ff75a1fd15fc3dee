import { Icon } from "../shared/icons";
import { visibleText } from "../shared/text";
import { Spark } from "./cell";
import type { Tile } from "./protocol/overview";

interface TilesProps {
  readonly tiles: readonly Tile[];
  readonly onAction: (action: string, row: string) => void;
}

/** The cards of servers. Each is one button, so that all of it can be clicked while its figures keep their tooltips. */
export const Tiles = ({ tiles, onAction }: TilesProps) => (
  <ul class="tiles">
    {tiles.map(({ id, link, note, state, main, figures }) => (
      <li key={id}>
        <button type="button" class={`tile tile-${state.tone}`} onClick={() => onAction(link.action, link.row)}>
          <span class="text" title={note}>
            <b>{visibleText(link.label)}</b> <span class="muted">{note}</span>
          </span>
          {main ? (
            <span class="tile-main" title={main.title}>
              <span>
                <span class="muted">{main.label}</span> <b>{main.value}</b>
              </span>
              <Spark values={main.trend} />
            </span>
          ) : null}
          {main?.caveat ? <span class="tile-caveat muted">{main.caveat}</span> : null}
          {figures.map(({ label, value, title, caveat }) => (
            <span key={label} class="tile-figure" title={title}>
              <span class="muted">{label}</span> <span>{value}</span>
              {caveat ? <span class="tile-caveat muted">{caveat}</span> : null}
            </span>
          ))}
          <span class="tile-state">
            <Icon name={state.tone} /> {state.text}
          </span>
        </button>
      </li>
    ))}
  </ul>
);

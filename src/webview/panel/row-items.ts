import { listChecked } from "./item-actions";
import type { Line } from "./lines";
import type { PanelModel } from "./model";

export interface RowItem {
  readonly id: string;
  readonly label: string;
  readonly icon?: string;
  readonly startsGroup?: boolean;
  onPick(): void;
}

export function runOnAll(model: PanelModel, action: string, lines: readonly Line[]): void {
  const checked = listChecked(lines, model.state.checked).map(({ id }) => id);
  model.post({
    type: "actionOnAll",
    action,
    rows: lines.map(({ row }) => row.id),
    ...(checked.length > 0 && { checked }),
  });
}

/** What can be done with the checked rows of the table, or else with all. The “…” menu and the palette offer it. */
export function listRowItems(model: PanelModel, lines: readonly Line[]): readonly RowItem[] {
  const { taken, checked, frame } = model.state;
  if (!frame || taken?.sections || taken?.overview?.isWholePage) return [];
  const { words, allActions = [] } = frame;
  const groups = taken?.search?.groups?.groups ?? taken?.fieldsView?.rows.map(({ path }) => ({ id: path }));
  const select = () => {
    const all = (groups ?? lines.map(({ row }) => row)).map(({ id }) => id);
    const selected = all.filter((id) => checked?.has(id));
    return selected.length ? { rows: selected } : { rows: all, isWhole: true };
  };
  return [
    ...(groups ? [] : allActions).map((action) => ({
      ...action,
      onPick: () => runOnAll(model, action.id, lines),
    })),
    {
      id: "copy",
      label: words.copyRows,
      icon: "copy",
      startsGroup: true,
      onPick: () => model.post({ type: "copy", ...select() }),
    },
    {
      id: "export",
      label: words.exportRows,
      icon: "export",
      onPick: () => model.post({ type: "export", ...select() }),
    },
  ];
}

import { bindActions, listChecked } from "./item-actions";
import { listLines, type PanelModel } from "./model";
import { listRowItems, runOnAll } from "./row-items";
import { ALL_TIME, EVERYTHING } from "./search/choices";
import { withMeaning } from "./search/meaning";

/** Does what “Refresh Now” does. Returns false for a live search and a profiler, which lack that button. */
export function refreshPanel(model: PanelModel): boolean {
  const { frame, choices } = model.state;
  if (frame?.filtering !== "search") model.post({ type: "now" });
  else if (frame.search?.profiler || choices.search?.live) return false;
  else model.search();
  return true;
}

/** Removes all that narrows the rows, and keeps their order, columns and count. Returns false if nothing did. */
export function clearPanelFilter(model: PanelModel): boolean {
  const { filter, facets, search = EVERYTHING } = model.state.choices;
  const isFiltered = filter !== "" || Object.values(facets).some((values) => values.length > 0);
  if (isFiltered) model.choose({ filter: "", facets: {} });
  const { text, key, partitions, conditions, from, to } = search;
  const isNarrowed = text || key || partitions || conditions.length || from.kind !== "open" || to.kind !== "open";
  if (model.state.frame?.filtering !== "search" || !isNarrowed) return isFiltered;
  model.search({ ...withMeaning(search, "text"), ...ALL_TIME, text: "", key: "", partitions: "", conditions: [] });
  return true;
}

/**
 * Runs an action on the checked rows, or else on all. Returns false if the page has none of them.
 * @param ids of actions, with spaces between them. The first that the page has is run.
 */
export function runRowsAction(model: PanelModel, ids = ""): boolean {
  const { checked, frame } = model.state;
  const lines = listLines(model.state);
  const rows = listChecked(lines, checked).map(({ id }) => id);
  const items = [
    ...(rows.length ? (frame?.selection ?? []) : []).map(({ id }) => ({
      id,
      onPick: () => model.post({ type: "actionOnAll", action: id, rows }),
    })),
    ...(frame?.exports ?? []).map(({ id }) => ({ id, onPick: () => runOnAll(model, id, lines) })),
    ...listRowItems(model, lines),
  ];
  const [item] = ids.split(" ").flatMap((id) => items.find((one) => one.id === id) ?? []);
  item?.onPick();
  return item !== undefined;
}

/** Runs a command on the checked rows, or else on the open one. Returns false if they do not have it. */
export function runItemAction(model: PanelModel, command: string | undefined): boolean {
  const { checked, choices } = model.state;
  const rows = listLines(model.state)
    .map(({ row }) => row)
    .filter(({ id }) => (checked?.size ? checked.has(id) : id === choices.open));
  const action = bindActions(model, rows).find((one) => one.command === command);
  action?.onPick();
  return action !== undefined;
}

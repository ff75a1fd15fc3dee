import type { Command } from "../command-kit/command";
import { findShownPlace, isInTree, runOnRows } from "../command-kit/current-place";
import { selectTargets } from "../edits/targets";
import { connectionOf, isRow, type Row } from "../tree/rows";
import type { Sidebar } from "../tree/sidebar";
import { TRANSFERS } from "./transfer-rows";
import type { TransferHost } from "./transfers";

/** “Export…”, “Import…” and “Copy To…” of each system. From the palette, they start from the current place. */
export function transferCommands(sidebar: Sidebar, host: TransferHost): Record<string, Command> {
  const commands = TRANSFERS.map(({ system, id, on, many }): [string, Command] => [
    `${system}.${id}`,
    async (row?: Row, rows?: readonly Row[]) => {
      const shown = findShownPlace();
      const isOwnPage = shown && host.services.observer.connection(shown)?.system === system;
      if (!row && isOwnPage && (await runOnRows(id))) return;
      const selected =
        rows?.filter(isRow) ??
        (row || !isInTree() ? [] : sidebar.selected.filter((one) => connectionOf(one).system === system));
      const places = selectTargets({ on, many }, row, selected);
      const meant = row && selected.includes(row) ? selected : [row];
      const hasChildren = meant.some((one) => one?.type === "node" && one.node.expandable);
      const filter = hasChildren ? sidebar.tree.getFilter(system) : undefined;
      await new (await import("./transfers")).Transfers(host, system).run(id, places, filter);
    },
  ]);
  return Object.fromEntries(commands);
}

import { commands, type TreeDataProvider } from "vscode";
import { guardChildrenInTransit } from "./children-in-transit";
import { guardFirstLoad } from "./first-load";
import { type DirectTree, guardClicks } from "./lasting-clicks";

/** Protects the commands of rows, and the rows that are on their way to the window, from repaints at every level. */
export const guardTree = <Row extends object>(tree: DirectTree<Row>): TreeDataProvider<Row> =>
  // VS Code's `noop` command runs in the window, and messages arrive there in order.
  guardFirstLoad(guardChildrenInTransit(guardClicks(tree, commands), () => commands.executeCommand("noop")));

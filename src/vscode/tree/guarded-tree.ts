import { commands, type TreeDataProvider } from "vscode";
import { guardChildrenInTransit } from "./children-in-transit";
import { guardFirstLoad } from "./first-load";

/** Keeps repaints away from the rows that are on their way to the window, at every level of a tree. */
export const guardTree = <Row>(tree: TreeDataProvider<Row>): TreeDataProvider<Row> =>
  // VS Code's `noop` command runs in the window, and messages arrive there in order.
  guardFirstLoad(guardChildrenInTransit(tree, () => commands.executeCommand("noop")));

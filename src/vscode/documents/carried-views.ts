// A table takes its filter along to another profile. VS Code passes no arguments to a custom editor, and a page creates
// its grid later, so the filter waits here until that table has its columns.
import type { Disposable, Uri } from "vscode";
import type { CarriedView } from "../../webview/data/protocol";

interface OpenTable {
  readonly uri: Uri;
  /** Undefined until the table has its columns. */
  readonly view: CarriedView | undefined;
  showView(view: CarriedView): void;
}

const tables = new Set<OpenTable>();
let waiting: { readonly uri: Uri; readonly view: CarriedView } | undefined;

const isSame = (one: Uri, other: Uri): boolean => one.toString() === other.toString();
const findTable = (uri: Uri) => [...tables].findLast((table) => table.view && isSame(table.uri, uri));

export function trackTable(table: OpenTable): Disposable {
  tables.add(table);
  return { dispose: () => tables.delete(table) };
}

/** What the open table at a uri shows. */
export const findView = (uri: Uri): CarriedView | undefined => findTable(uri)?.view;

/** Gives a view to the table at a uri, now or when it opens. */
export function carryView(view: CarriedView | undefined, uri: Uri): void {
  const table = findTable(uri);
  if (view) table?.showView(view);
  waiting = view && !table ? { uri, view } : undefined;
}

/** Returns the view that waits for a table, once. */
export function takeView(uri: Uri): CarriedView | undefined {
  const view = waiting && isSame(waiting.uri, uri) ? waiting.view : undefined;
  if (view) waiting = undefined;
  return view;
}

import { Disposable, type TreeView } from "vscode";
import { connectionAddress } from "../../core/address";
import type { TreeServices } from "./tree-services";

const CHECK_INTERVAL_MS = 15_000;

/**
 * Sends a cheap request to each open connection while a view is visible, so that a collapsed row shows a failure too.
 * Failed connections are tried again meanwhile.
 */
export function checkConnectionsIn<Row>(view: TreeView<Row>, observer: TreeServices["observer"]): Disposable {
  let timer: NodeJS.Timeout | undefined;
  const check = () => {
    const { signal } = new AbortController();
    for (const connection of observer.connections()) {
      if (observer.state(connection).state !== "connected") continue;
      // The observer notifies the view of a failure.
      observer.check(connectionAddress(connection), signal).catch(() => {});
    }
  };
  const schedule = () => {
    clearInterval(timer);
    timer = view.visible ? setInterval(check, CHECK_INTERVAL_MS) : undefined;
    observer.reconnector.update();
  };
  schedule();
  return Disposable.from(
    view.onDidChangeVisibility(schedule),
    { dispose: observer.reconnector.addViewer(() => view.visible) },
    { dispose: () => clearInterval(timer) },
  );
}

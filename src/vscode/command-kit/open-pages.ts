import { Disposable, EventEmitter, l10n, type WebviewPanel } from "vscode";
import type { Address } from "../../core/address";
import { noteUnexpected } from "../../core/unexpected-errors";
import type { CommandEvent, CommandRequest, PageCommand } from "../../webview/shared/page-commands";

/** A webview that is still loading loses its messages, so a command waits no longer than this for its result. */
const MAX_WAIT_MS = 15_000;

/** The webview of a page or a data file, as the palette's commands see it. */
interface OpenPage {
  readonly panel: WebviewPanel;
  /** The place that it shows. A local file has none. */
  getAddress(): Address | undefined;
  /** When it last got the focus, by `performance.now()`. */
  focusedAt: number;
  /** Resolves with false if the page had nothing to do. */
  run(command: PageCommand, argument?: string): Promise<boolean>;
}

const pages = new Set<OpenPage>();

const changed = new EventEmitter<void>();

/** The active page, or the place that it shows, may have changed. */
export const onDidChangePage = changed.event;
export const notePageChange = (): void => changed.fire();

export const findActivePage = (): OpenPage | undefined => [...pages].find(({ panel }) => panel.active);

/** Lets the palette's commands reach a webview, and passes its other messages to `receive`. */
export function listenToPage(
  panel: WebviewPanel,
  getAddress: OpenPage["getAddress"],
  receive: (message: unknown) => void,
): Disposable {
  const waiting: ((isDone: boolean) => void)[] = [];
  const page: OpenPage = {
    panel,
    getAddress,
    focusedAt: 0,
    run: (command, argument) =>
      new Promise((resolve, reject) => {
        const late = new Error(l10n.t("The page did not respond. Run the command again when it has loaded."));
        const timer = setTimeout(reject, MAX_WAIT_MS, late);
        waiting.push((isDone) => {
          clearTimeout(timer);
          resolve(isDone);
        });
        void panel.webview.postMessage({ type: "command", command, argument } satisfies CommandRequest);
      }),
  };
  pages.add(page);
  notePageChange();
  return Disposable.from(
    { dispose: () => pages.delete(page) && notePageChange() },
    panel.onDidChangeViewState(notePageChange),
    panel.webview.onDidReceiveMessage((message: CommandEvent | undefined) => {
      if (message?.type === "focused") page.focusedAt = performance.now();
      else if (message?.type === "uncaught") noteUnexpected(message);
      else if (message?.type === "commandResult") for (const end of waiting.splice(0)) end(message.isDone === true);
      else receive(message);
    }),
  );
}

import type { CommandEvent } from "./page-commands";

/** Passes the uncaught errors of this webview to the log. Preact draws in a promise, so its errors are rejections. */
export function reportErrors(host: { postMessage(event: CommandEvent): void }): void {
  const report = (error: unknown) => {
    // The browser's notice of a resize loop has no error, and does no harm.
    if (error instanceof Error)
      host.postMessage({ type: "uncaught", name: error.name, message: error.message, stack: error.stack });
  };
  window.addEventListener("error", ({ error }) => report(error));
  window.addEventListener("unhandledrejection", ({ reason }) => report(reason));
}

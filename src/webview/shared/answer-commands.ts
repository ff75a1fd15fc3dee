import type { CommandEvent, CommandRequest, PageCommands } from "./page-commands";

/** Runs the palette's commands in this webview, and tells the host when it gets the focus. */
export function answerCommands(host: { postMessage(event: CommandEvent): void }, commands: PageCommands): void {
  const reportFocus = () => host.postMessage({ type: "focused" });
  window.addEventListener("focus", reportFocus);
  if (document.hasFocus()) reportFocus();
  window.addEventListener("message", ({ data }: MessageEvent<CommandRequest>) => {
    if (data.type === "command")
      host.postMessage({ type: "commandResult", isDone: commands[data.command](data.argument) });
  });
}

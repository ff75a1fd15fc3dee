// The messages by which the palette's commands reach a page or a data file.

export type PageCommand = "refresh" | "clearFilter" | "itemAction" | "rowsAction";

export interface CommandRequest {
  readonly type: "command";
  readonly command: PageCommand;
  /** For "itemAction": the ID of its command, such as `redis.delete`. For "rowsAction": see `runRowsAction`. */
  readonly argument?: string;
}

export type CommandEvent =
  /** VS Code tells the host which tab is active, but not whether it has the focus. */
  | { readonly type: "focused" }
  /** An error that the page has not caught, for the log. */
  | { readonly type: "uncaught"; readonly name: string; readonly message: string; readonly stack?: string }
  /** `isDone` is false if the page had nothing to refresh, to clear or to act on. */
  | { readonly type: "commandResult"; readonly isDone: boolean };

/** What a page does for each command. It returns `isDone`. */
export type PageCommands = Readonly<Record<PageCommand, (argument?: string) => boolean>>;

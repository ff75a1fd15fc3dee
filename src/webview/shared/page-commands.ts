// The messages by which the palette's Refresh and Clear Filter reach a page or a data file.

export type PageCommand = "refresh" | "clearFilter";

export interface CommandRequest {
  readonly type: "command";
  readonly command: PageCommand;
}

export type CommandEvent =
  /** VS Code tells the host which tab is active, but not whether it has the focus. */
  | { readonly type: "focused" }
  /** `isDone` is false if the page had nothing to refresh or to clear. */
  | { readonly type: "commandResult"; readonly isDone: boolean };

/** What a page does for each command. It returns `isDone`. */
export type PageCommands = Readonly<Record<PageCommand, () => boolean>>;

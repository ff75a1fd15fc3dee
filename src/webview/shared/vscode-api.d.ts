/** VS Code defines this in every webview. It may be called only once per page. */
declare function acquireVsCodeApi<Message, State>(): {
  postMessage(message: Message | import("./page-commands").CommandEvent): void;
  getState(): State | undefined;
  setState(state: State): void;
};

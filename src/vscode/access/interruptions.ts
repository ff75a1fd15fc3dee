import type { QuickInput } from "vscode";

/** VS Code shows one quick input at a time, and reports a displaced one as if the user had closed it. */
const open = new Set<Promise<unknown>>();

/** Registers a question that may displace a quick input. */
export function interruptWith<T>(question: Promise<T>): Promise<T> {
  const answered = question.finally(() => open.delete(answered));
  open.add(answered);
  return answered;
}

/** Like `onDidHide`, but a box that was displaced by such a question is shown again after the answer. */
export function onDidDismiss(box: QuickInput, listener: () => void): void {
  box.onDidHide(async () => {
    if (!open.size) return listener();
    while (open.size) await Promise.allSettled(open);
    box.show();
  });
}

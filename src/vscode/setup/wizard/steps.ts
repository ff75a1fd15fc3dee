import {
  type InputBox,
  InputBoxValidationSeverity,
  QuickInputButtons,
  type QuickPick,
  type QuickPickItem,
  window,
} from "vscode";
import { escapeMarkup } from "../../escape-markup";

/** A step of the wizard. Resolves with the next step, or with undefined at the end. */
export type Step = (ask: Ask) => Promise<Step | undefined>;

class GoBack extends Error {}
class Cancelled extends Error {}

interface InputQuestion {
  readonly title: string;
  readonly prompt: string;
  readonly value?: string;
  readonly placeholder?: string;
  readonly password?: boolean;
  /** why the text cannot be taken, or nothing */
  readonly validate?: (value: string) => string | undefined;
  /** what the user should know before accepting the text */
  readonly remark?: (value: string) => string | undefined;
}

export interface Suggested<T> extends QuickPickItem {
  readonly value?: T;
}

/** Asks one question at a time; every question but the first has a Back button. */
export class Ask {
  constructor(private readonly canGoBack: boolean) {}

  text(question: InputQuestion): Promise<string> {
    return this.show((done) => {
      const box = window.createInputBox();
      box.title = question.title;
      box.prompt = question.prompt;
      box.value = question.value ?? "";
      box.placeholder = question.placeholder;
      box.password = question.password ?? false;
      const check = () => {
        const problem = question.validate?.(box.value);
        // Input boxes render links and icons in messages, and the value may be untrusted.
        box.validationMessage = problem === undefined ? undefined : escapeMarkup(problem);
        return problem === undefined;
      };
      box.onDidChangeValue(() => {
        // No error is shown while a text is typed for the first time.
        if (typeof box.validationMessage === "string" && !check()) return;
        const remark = question.remark?.(box.value);
        const severity = InputBoxValidationSeverity.Info;
        box.validationMessage = remark ? { message: escapeMarkup(remark), severity } : undefined;
      });
      box.onDidAccept(() => check() && done(box.value));
      return box;
    });
  }

  pick<T extends QuickPickItem>(title: string, placeholder: string, items: readonly T[], active?: T): Promise<T> {
    return this.show((done) => {
      const box = window.createQuickPick<T>();
      box.title = title;
      box.placeholder = placeholder;
      box.items = items;
      box.matchOnDescription = true;
      if (active) box.activeItems = [active];
      box.onDidAccept(() => {
        const chosen = box.selectedItems[0];
        if (chosen) done(chosen);
      });
      return box;
    });
  }

  /** A list that is computed from the typed text. Items without a `value` only explain. */
  suggest<T>(title: string, placeholder: string, itemsFor: (typed: string) => readonly Suggested<T>[]): Promise<T> {
    return this.show((done) => {
      const box = window.createQuickPick<Suggested<T>>();
      box.title = title;
      box.placeholder = placeholder;
      const update = (typed: string) => {
        box.items = itemsFor(typed).map((item) => ({ ...item, alwaysShow: true }));
      };
      update("");
      box.onDidChangeValue(update);
      box.onDidAccept(() => {
        // Enter right after a paste arrives before the new list is drawn, with a selection from the old one.
        const chosen =
          box.selectedItems.find((item) => box.items.includes(item)) ?? (box.value ? box.items[0] : undefined);
        if (chosen?.value !== undefined) done(chosen.value);
      });
      return box;
    });
  }

  private show<T>(make: (done: (value: T) => void) => InputBox | QuickPick<QuickPickItem>): Promise<T> {
    return new Promise((resolve, reject) => {
      const box = make((value) => {
        resolve(value);
        box.dispose();
      });
      box.ignoreFocusOut = true;
      box.buttons = this.canGoBack ? [QuickInputButtons.Back] : [];
      box.onDidTriggerButton(() => {
        reject(new GoBack());
        box.dispose();
      });
      box.onDidHide(() => {
        reject(new Cancelled());
        box.dispose();
      });
      box.show();
    });
  }
}

/** Runs the steps in turn, with “Back”. Resolves with false if the user cancelled. */
export async function runSteps(first: Step): Promise<boolean> {
  const asked: Step[] = [];
  let current: Step | undefined = first;
  while (current) {
    try {
      const next: Step | undefined = await current(new Ask(asked.length > 0));
      if (next !== asked.at(-1)) asked.push(current);
      else asked.pop();
      current = next;
    } catch (error) {
      if (error instanceof Cancelled) return false;
      if (!(error instanceof GoBack)) throw error;
      current = asked.pop();
    }
  }
  return true;
}

import type { Answers, EditInput } from "../../core/contract/edit";

/** The source of the answers to an edit's questions. */
export interface Asker {
  /**
   * Asks for one input, and resolves with undefined if the user cancels the edit.
   * @param previous The answer from an earlier attempt that did not succeed.
   */
  ask(input: EditInput, step: Step, previous?: Answer): Promise<Answer | undefined>;
}

/** The answer to one question. Its `value` is absent if an optional input was left out. */
export interface Answer {
  readonly value?: Answers[string];
}

export interface Step {
  /** The number of the question, counted from 1. */
  readonly number: number;
  /** The total number of questions, or undefined if that depends on the answers. */
  readonly of?: number;
}

/**
 * Asks one question after the other, except those that are already answered or do not apply. Resolves with undefined if
 * the user cancels.
 * @param kept The answers of earlier attempts, by the name of their input. Each new answer is added to it.
 */
export async function askAll(
  inputs: readonly EditInput[],
  asker: Asker,
  given: Answers = {},
  kept = new Map<string, Answer>(),
): Promise<Answers | undefined> {
  const answers: Record<string, Answers[string]> = { ...given };
  const open = inputs.filter(({ name }) => !(name in given));
  const of = open.some(({ onlyIf }) => onlyIf) ? undefined : open.length;
  let number = 0;
  for (const input of open) {
    if (input.onlyIf && !input.onlyIf(answers)) continue;
    const answer = await asker.ask(input, { number: ++number, of }, kept.get(input.name));
    if (!answer) return undefined;
    kept.set(input.name, answer);
    if (answer.value !== undefined) answers[input.name] = answer.value;
  }
  return answers;
}

/** Shows all inputs of a form with their answers. */
export interface ListAsker extends Asker {
  /** Resolves with the input that the user wants to change, or with undefined if the list is closed. */
  list(inputs: readonly EditInput[], answers: Answers): Promise<EditInput | "done" | undefined>;
}

/**
 * Asks for the required inputs that have no answer yet, and then lets the user change any input from a list. Canceling
 * such a change returns to the list. The parameters and the result are those of `askAll`.
 */
export async function askInList(
  inputs: readonly EditInput[],
  asker: ListAsker,
  given: Answers,
  kept: Map<string, Answer>,
): Promise<Answers | undefined> {
  const keepOrAsk: Asker = {
    ask: async (input, _step, previous) => previous ?? (input.optional ? {} : asker.ask(input, { number: 1 })),
  };
  for (;;) {
    // A changed answer may call for other inputs.
    const answers = await askAll(inputs, keepOrAsk, given, kept);
    if (!answers) return undefined;
    const listed = inputs.filter(({ name, onlyIf }) => !(name in given) && (onlyIf?.(answers) ?? true));
    const chosen = await asker.list(listed, answers);
    if (typeof chosen !== "object") return chosen && answers;
    const answer = await asker.ask(chosen, { number: 1 }, kept.get(chosen.name));
    if (answer) kept.set(chosen.name, answer);
  }
}

/** Returns why a typed text is invalid, if it is. An optional input may be empty, whatever its own check says. */
export function validateInput(input: EditInput, typed: string): ReturnType<NonNullable<EditInput["check"]>> {
  return typed === "" && input.optional ? undefined : input.check?.(typed);
}

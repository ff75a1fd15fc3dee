import { shown } from "../bytes";
import type { DeadLetters } from "../contract/lag";
import { count, joinSentences, plural, type Text, text, verbatim } from "../text";

const MAX_NAMED_SOURCES = 3;

/** "invoices or mail". Which of them a message comes from is known only once it is read. */
export function nameSources(sources: readonly string[]): Text {
  if (sources.length > MAX_NAMED_SOURCES) return text("some of {0} queues", count(sources.length));
  const names = sources.map((name) => shown(name));
  const last = names.pop() ?? "";
  return names.length ? text("{0} or {1}", names.join(", "), last) : verbatim(last);
}

/** "12 dead letters from invoices" */
export function describeDeadLetters({ count: total, isUpperBound, sources }: DeadLetters): Text {
  const from = nameSources(sources);
  return isUpperBound
    ? plural(total, "Up to 1 dead letter from {1}", "Up to {0} dead letters from {1}", from)
    : plural(total, "1 dead letter from {1}", "{0} dead letters from {1}", from);
}

/** The same as a sentence, followed by the reasons if they are known. */
export function explainDeadLetters(letters: DeadLetters): Text {
  const sentence = text("{0}.", describeDeadLetters(letters));
  return letters.reasons ? joinSentences(sentence, text("{0}.", letters.reasons)) : sentence;
}

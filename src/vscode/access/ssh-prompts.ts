import { once } from "node:events";
import { CancellationTokenSource, l10n, ProgressLocation, window } from "vscode";
import type { SshQuestion } from "../../connections/dialer/route";
import { shown } from "../../core/bytes";
import { escapeMarkup } from "../escape-markup";
import { confirm } from "../notifications";

let previous: Promise<unknown> = Promise.resolve();

/** Asks one question at a time: a second input box would dismiss the first. */
export function askSsh(question: SshQuestion, signal: AbortSignal): Promise<string | undefined> {
  const answer = previous.then(() => (signal.aborted ? undefined : PROMPTS[question.kind](question, signal)));
  previous = answer.catch(() => {});
  return answer;
}

const PROMPTS = { secret: askSecret, confirmation: askConfirmation, notice: notify };

const formatTitle = ({ destination }: SshQuestion): string => l10n.t("SSH login to {0}", destination);

const splitLines = (prompt: string): string[] => prompt.split(/\r?\n/).map((line) => escapeMarkup(shown(line)));

const plainLine = (prompt: string): string => splitLines(prompt).join(" ");

async function askSecret(question: SshQuestion, signal: AbortSignal): Promise<string | undefined> {
  const source = new CancellationTokenSource();
  signal.addEventListener("abort", () => source.cancel(), { once: true });
  try {
    const prompt = plainLine(question.prompt);
    return await window.showInputBox(
      { title: formatTitle(question), prompt, password: true, ignoreFocusOut: true },
      source.token,
    );
  } finally {
    source.dispose();
  }
}

async function askConfirmation(question: SshQuestion): Promise<string | undefined> {
  const detail = splitLines(question.prompt.replace(/ \(yes\/no[^)]*\)/, "")).join("\n");
  return (await confirm(formatTitle(question), detail, l10n.t("Continue"))) ? "yes" : undefined;
}

async function notify(question: SshQuestion, signal: AbortSignal): Promise<undefined> {
  const withdrawn = once(signal, "abort");
  const title = `${formatTitle(question)}: ${plainLine(question.prompt)}`;
  await window.withProgress({ location: ProgressLocation.Notification, title, cancellable: true }, (_, token) =>
    Promise.race([withdrawn, new Promise((resolve) => token.onCancellationRequested(resolve))]),
  );
}

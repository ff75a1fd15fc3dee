import {
  type CancellationToken,
  commands,
  env,
  type LogOutputChannel,
  l10n,
  type Progress,
  ProgressLocation,
  window,
} from "vscode";
import type { Address } from "../core/address";
import { findConnection, formatSuggestion, MAP_ADDRESSES } from "../core/address-mapping";
import { shown } from "../core/bytes";
import { findRemedy, labelRemedy } from "../core/container-remedy";
import { findMissingSubject, REGISTER_SCHEMA } from "../core/edits/register-schema";
import { errorMessage, hasCode, isFailure, paragraph } from "../core/failure";
import { withoutSecrets } from "../core/secrets/known-secrets";
import type { ContainerRemedy } from "../core/text";
import { isUnexpected, mayBeBug, noteUnexpected } from "../core/unexpected-errors";
import { escapeMarkup } from "./escape-markup";
import { localize } from "./localize";
import { SECTION } from "./settings";
import { openDocument, toUri } from "./uris";

/** Shows a notification. Resolves with the button that was pressed. */
export async function inform(message: string, ...buttons: readonly string[]): Promise<string | undefined> {
  return window.showInformationMessage(escapeMarkup(message), ...buttons);
}

/**
 * Asks in a modal dialog. Resolves with true if the button was pressed.
 * @param other a second button, which declines and runs instead
 */
export async function confirm(question: string, detail: string, button: string, other?: Action): Promise<boolean> {
  const options = { modal: true, detail: escapeMarkup(detail) };
  const chosen = await window.showWarningMessage(
    escapeMarkup(question),
    options,
    button,
    ...(other ? [other.title] : []),
  );
  if (other && chosen === other.title) await other.run();
  return chosen === button;
}

/** Says in the status bar, for a few seconds, that something was done. */
export function confirmDone(message: string): void {
  window.setStatusBarMessage(escapeMarkup(message), 5_000);
}

export async function copy(text: string, message: string): Promise<void> {
  await env.clipboard.writeText(text);
  confirmDone(message);
}

/** A failure as one paragraph: what happened, why, what to do. */
export function explain(error: unknown): string {
  if (!isFailure(error)) return shown(withoutSecrets(errorMessage(error)));
  return paragraph(error, localize);
}

/** Logs an error. An unexpected one has the level "error" and its stack. */
export function logError(error: unknown, log: LogOutputChannel, level: "warn" | "error"): void {
  if (isUnexpected(error)) noteUnexpected(error);
  else log[level](explain(error));
}

/** Leaves out advice that only describes the map, which the button proposes. The log has it. */
function explainBesideMap(error: unknown): string {
  if (!isFailure(error) || !error.fix || !("message" in error.fix) || !error.fix.mapping) return explain(error);
  return paragraph({ what: error.what, why: error.why }, localize);
}

/** A button of a notification. */
export interface Action {
  readonly title: string;
  run(): Promise<unknown>;
  /** True if the button only shows something. Its notification then comes back, for the sake of the other buttons. */
  readonly onlyShows?: boolean;
}

const offers = new WeakMap<Error, readonly Action[]>();

/** Gives the report of an error more buttons, whoever reports it. */
export function offerWith(error: unknown, actions: readonly Action[]): void {
  if (error instanceof Error) offers.set(error, actions);
}

/** Asks for the address map of a connection, with proposed entries, and saves it. */
export async function askMapping(connection: Address, field: string, suggestion: string): Promise<void> {
  await commands.executeCommand(`${SECTION}.fillIn`, toUri(connection), field, suggestion);
}

export async function applyRemedy({ kind, subject }: Pick<ContainerRemedy, "kind" | "subject">): Promise<void> {
  await commands.executeCommand(`${SECTION}.${kind}`, subject);
}

/** The button of a failure that another user may not have. */
export function toUserAction(error: unknown, connection = findConnection(error)): Action | undefined {
  if (!isFailure(error) || error.code !== "denied" || error.field !== "user" || !connection?.connection)
    return undefined;
  return {
    title: l10n.t("Change User…"),
    run: async () => commands.executeCommand(`${SECTION}.fillIn`, toUri(connection), error.field),
  };
}

/** The command that asks for a schema file and registers it. It takes an address of the connection, and the subject. */
export const REGISTER_SUBJECT = `${SECTION}.registerSubject`;

/** The button for the address map, the container, the missing subject or the link of a failure, if it has one. */
export function toLinkAction(error: unknown, connection = findConnection(error)): Action | undefined {
  if (!isFailure(error)) return undefined;
  const { link, mapping } = error;
  if (mapping && connection?.connection)
    return {
      title: localize(MAP_ADDRESSES),
      run: () => askMapping(connection, mapping.field, formatSuggestion(mapping)),
    };
  const remedy = findRemedy(error.what, error.why);
  if (remedy) return { title: localize(labelRemedy(remedy)), run: () => applyRemedy(remedy) };
  const subject = findMissingSubject(error.what, error.why);
  if (subject !== undefined && connection?.connection)
    return {
      title: localize(REGISTER_SCHEMA.title),
      run: async () => commands.executeCommand(REGISTER_SUBJECT, connection, subject),
    };
  return link && { title: localize(link.title), run: () => openDocument(toUri(link.address)) };
}

/**
 * Reports a failed command and offers the log. A cancelled command is not an error.
 * @param retry runs after the user was asked for an address map
 */
export async function report(
  error: unknown,
  log: LogOutputChannel,
  action?: Action,
  retry?: () => unknown,
): Promise<void> {
  if (hasCode(error, "cancelled")) return;
  logError(error, log, "error");
  const offered = (error instanceof Error && offers.get(error)) || [];
  const showLog = { title: l10n.t("Show Log"), run: async () => log.show() };
  const reportProblem = mayBeBug(error)
    ? { title: l10n.t("Report a Problem…"), run: async () => commands.executeCommand(`${SECTION}.reportProblem`) }
    : undefined;
  // A notification has room for four short buttons.
  const actions: readonly Action[] = [
    action ?? toUserAction(error),
    toLinkAction(error),
    ...offered,
    showLog,
    reportProblem,
  ]
    .filter((one) => one !== undefined)
    .slice(0, offered.length ? 4 : undefined);
  const message = actions.some(({ title }) => title === localize(MAP_ADDRESSES))
    ? explainBesideMap(error)
    : explain(error);
  let chosen: Action | undefined;
  do {
    const title = await window.showErrorMessage(escapeMarkup(message), ...actions.map((one) => one.title));
    chosen = actions.find((one) => one.title === title);
    await chosen
      ?.run()
      .then(() => title === localize(MAP_ADDRESSES) && retry?.())
      .catch((next: unknown) => report(next, log));
  } while (chosen?.onlyShows);
}

/** Shows a notification while work is going on, with a button that aborts the signal. */
export function withProgress<T>(
  title: string,
  work: (signal: AbortSignal, progress: Progress<{ message?: string; increment?: number }>) => Promise<T>,
): Thenable<T> {
  const options = { location: ProgressLocation.Notification, title: escapeMarkup(title), cancellable: true };
  return window.withProgress(options, (progress, token) => work(toAbortSignal(token), progress));
}

export function toAbortSignal(token: CancellationToken): AbortSignal {
  const controller = new AbortController();
  if (token.isCancellationRequested) controller.abort();
  else token.onCancellationRequested(() => controller.abort());
  return controller.signal;
}

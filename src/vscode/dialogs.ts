/** Confirmations and reports that show what matters first, and the rest after “Show Details”. */
import { l10n, window } from "vscode";
import { type Text, verbatim } from "../core/text";
import { inlineBriefDetails, type MessageLayout } from "../core/wording/message-layout";
import { escapeMarkup } from "./escape-markup";
import { localize } from "./localize";
import type { Action } from "./notifications";

export interface Question extends MessageLayout {
  readonly question: Text;
  /** The last lines, with and without the details, such as the connection that is changed. */
  readonly footer?: readonly Text[];
  /** The first one is the default. VS Code adds “Cancel”. */
  readonly buttons: readonly string[];
  /** Opens a document instead of a second dialog, if the details have a list that is too long for one. */
  readonly openDetails?: (lines: readonly Text[]) => Promise<void>;
}

export interface Report extends MessageLayout {
  readonly severity: "info" | "warning" | "error";
  readonly actions?: readonly Action[];
  /** Opens a document instead of a dialog with `details`. */
  readonly openDetails?: () => Promise<void>;
}

const SHOW = { info: "showInformationMessage", warning: "showWarningMessage", error: "showErrorMessage" } as const;

/** VS Code cuts off a longer notification. */
const MAX_NOTIFICATION_CHARACTERS = 1_000;

const join = (lines: readonly Text[], separator: string): string => escapeMarkup(lines.map(localize).join(separator));

/** Asks in a modal dialog. Resolves with the one of `buttons` that was pressed, there or in the details. */
export async function ask(asked: Question): Promise<string | undefined> {
  const { footer = [], buttons, openDetails } = asked;
  const { lines, details = [] } = openDetails ? asked : inlineBriefDetails(asked);
  const title = localize(asked.question);
  const show = (paragraphs: readonly (readonly Text[])[], titles: readonly string[]) => {
    const detail = paragraphs.flatMap((paragraph) => join(paragraph, "\n") || []).join("\n\n");
    return window.showWarningMessage(escapeMarkup(title), { modal: true, detail }, ...titles);
  };
  const more = l10n.t("Show Details");
  const chosen = await show([lines, footer], details.length || openDetails ? [...buttons, more] : buttons);
  if (chosen !== more) return chosen;
  if (!openDetails) return show([lines, details, footer], buttons);
  // A document cannot be scrolled behind a modal dialog. A quick pick stays open while the user reads, unlike a
  // notification. It covers the first lines, which therefore have only its own title and empty space.
  const covered = Array.from({ length: buttons.length + 2 }, () => verbatim(""));
  await openDetails([asked.question, ...covered, ...footer, ...lines, ...details]);
  const picked = await window.showQuickPick([...buttons, l10n.t("Cancel")], {
    title: escapeMarkup(title),
    placeHolder: l10n.t("Nothing has been changed yet. Review the list first."),
    ignoreFocusOut: true,
  });
  return buttons.find((button) => button === picked);
}

/** Shows a notification, and runs the action that the user chooses. It stays pending if nobody closes the notification. */
export async function notify(report: Report): Promise<void> {
  const { severity, actions = [], openDetails } = report;
  const { lines, details } = inlineBriefDetails(report);
  const show = window[SHOW[severity]];
  const titles = actions.map(({ title }) => title);
  const more = l10n.t("Show Details");
  const message = join(lines, " ");
  const hasMore = details.length > 0 || openDetails || message.length > MAX_NOTIFICATION_CHARACTERS;
  const buttons = hasMore ? [...titles, more] : [...titles];
  // VS Code collapses a notification without buttons to one line, which would hide what was lost.
  if (buttons.length === 0 && severity !== "info") buttons.push(l10n.t("Close"));
  let chosen = await show(message, ...buttons);
  if (chosen === more && openDetails) {
    await openDetails();
    // Any button closes the notification, and reading the details must not cost the way to continue.
    return actions.length ? notify(report) : undefined;
  }
  if (chosen === more) {
    const detail = join([...lines.slice(1), ...details], "\n");
    chosen = await show(join(lines.slice(0, 1), ""), { modal: true, detail }, ...titles);
  }
  const action = actions.find(({ title }) => title === chosen);
  await action?.run();
  if (action?.onlyShows) await notify(report);
}

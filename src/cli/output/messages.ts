import { shown } from "../../core/bytes";
import { escapeUnits } from "../../core/json/json-escapes";
import { formatLabeled, formatParagraph } from "./table";
import type { Terminal } from "./terminal";

/** Prints `error: …` on stderr, as one paragraph. */
export function printError(message: string, { err }: Terminal): void {
  err.writeLines(formatLabeled("error:", "red", message, err));
}

export function printWarning(label: "partial" | "warning" | "hint" | "note", message: string, { err }: Terminal): void {
  err.writeLines(formatLabeled(`${label}:`, label === "hint" || label === "note" ? "cyan" : "yellow", message, err));
}

/** Prints a summary, or why a result is empty, on stderr. */
export function printNote(message: string, { err }: Terminal): void {
  err.writeLines(formatParagraph(message, 0, err, "dim"));
}

/** JSON escapes only C0 controls. This also escapes DEL, C1 and direction marks, which leaves the value the same. */
export const escapeJson = (json: string): string =>
  json.replace(/[\u007f-\u009f\u061c\u200b-\u206f\ufeff]/g, (character) =>
    shown(character) === character ? character : escapeUnits(character),
  );

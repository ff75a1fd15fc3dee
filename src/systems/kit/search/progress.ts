import { count, type Text, text } from "../../../core/text";

/** "Searched 34 files", or "Searched 12 of 34 files". */
export function formatSearched(unit: "files" | "keys" | "items", searched: number, total: number): Text {
  const [some, all] = [count(searched), count(total)];
  const [one, whole, part] = {
    files: [
      text("Searched 1 file"),
      text("Searched {0} files", all),
      text("Searched {0} of {1} files", some, all),
    ] as const,
    keys: [
      text("Searched 1 key"),
      text("Searched {0} keys", all),
      text("Searched {0} of {1} keys", some, all),
    ] as const,
    items: [
      text("Searched 1 item"),
      text("Searched {0} items", all),
      text("Searched {0} of {1} items", some, all),
    ] as const,
  }[unit];
  return searched < total ? part : total === 1 ? one : whole;
}

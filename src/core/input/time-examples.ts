/** The forms that every field for a time shows in its help. This file imports nothing, so that a webview can use it. */
export const TIME_EXAMPLES = "10m ago, 17:25, yesterday 17:25, 2026-03-04 10:30";

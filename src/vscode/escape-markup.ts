/**
 * Keeps names from servers from being rendered as links or icons. VS Code does that with `[words](address)`, even for
 * addresses that run a command, in notifications, dialogs, progress and prompts, and with `$(name)` there, in lists, code
 * lenses and the status bar. An invisible space breaks the markup.
 */
export const escapeMarkup = (plain: string): string =>
  plain.replace(/\](?=\()/g, "]\u200b").replace(/\$(?=\()/g, "$\u200b");

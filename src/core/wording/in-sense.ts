import type { Message } from "../text";

/**
 * Gives a message a translation of its own, where English uses one word for two things: “Messages” is a tab, and also a
 * number. Its key in l10n/ is `Messages/count`. `sense` must be a literal, and `message` a call of `text`.
 */
export const inSense = (sense: string, message: Message): Message & { readonly sense: string } => ({
  ...message,
  sense,
});

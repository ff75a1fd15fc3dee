import { type Fields, textIn, textsIn } from "./api";

/** The tags of a user. Before 3.9, they are one string. */
export const tagsIn = (user: Fields): readonly string[] => textsIn(user, "tags") ?? textIn(user, "tags").split(",");

/** Whether a user with these tags may see the nodes, and the connections of other users. */
export const canMonitor = (tags: readonly string[]): boolean =>
  tags.includes("administrator") || tags.includes("monitoring");

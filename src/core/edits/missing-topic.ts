// The offer to create a topic is attached to the sentence that reports it as missing, since that sentence may become a
// part of another failure.
import type { Argument, Message } from "../text";

/** The ID of the edit that creates a topic in a connection. Its input `name` takes the topic. */
export const CREATE_TOPIC = "createTopic";

export const withMissingTopic = (sentence: Message, missingTopic: string): Message => ({ ...sentence, missingTopic });

/** The first topic that some texts or their arguments report as missing. */
export const findMissingTopic = (...parts: readonly (Argument | undefined)[]): string | undefined =>
  parts
    .filter((part) => typeof part === "object" && "message" in part)
    .map((part) => part.missingTopic ?? findMissingTopic(...part.args))
    .find((topic) => topic !== undefined);

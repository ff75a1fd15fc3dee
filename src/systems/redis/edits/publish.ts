import type { Address } from "../../../core/address";
import type { EditInput } from "../../../core/contract/edit";
import { ONLY_ADDS } from "../../../core/edits/edit-plan";
import { noUndo } from "../../../core/edits/undo";
import { plural, type Text, text } from "../../../core/text";
import { allDone, required, requiredContent, unsure } from "../../kit/edits";
import { shownKey } from "../../kit/keys/edited-key";
import { keyValue } from "../../kit/names/name-address";
import { type Channel, parseChannel } from "../channels/target";
import { ask } from "../client/deployment";
import { numberIn } from "../client/replies";
import type { RedisEditKind } from "./context";

const CHANNEL: EditInput = { name: "channel", type: "text", label: text("Channel") };
const MESSAGE: EditInput = { name: "message", type: "content", label: text("Message") };

/** A pattern names no channel to publish to. */
function findChannel([target]: readonly Address[]): Channel | undefined {
  const channel = target && parseChannel(target);
  return channel?.kind === "pattern" ? undefined : channel;
}

/** Publishes one message to the selected channel, or to one that the user names. */
export const publishing: RedisEditKind = {
  form: async (_context, targets) => (findChannel(targets) ? [MESSAGE] : [CHANNEL, MESSAGE]),

  async draft(_context, targets, answers) {
    const { kind, name } = findChannel(targets) ?? { kind: "channel", name: Buffer.from(required(answers, "channel")) };
    const bytes = Buffer.from(requiredContent(answers, "message"));
    const isSharded = kind === "sharded";
    return {
      question: text("Publish a message to {0}?", shownKey(name)),
      undo: noUndo(text("A message is delivered at once.")),
      destroys: ONLY_ADDS,
      sideEffects: [],
      writes: [{ label: text("Message"), source: keyValue(name), bytes }],
      warnings: [text("Only clients that are subscribed at that moment get it.")],
      detail: [],
      button: text("Publish"),
      async run({ opened: { deployment, home }, signal }) {
        const receivers = await ask(
          deployment,
          home,
          name,
          [isSharded ? "SPUBLISH" : "PUBLISH", name, bytes],
          signal,
        ).catch((error: unknown) =>
          Promise.reject(unsure(error, shownKey(name), text("The message may have been published."))),
        );
        return allDone(describeReceivers(numberIn(receivers), deployment.mode === "cluster"), []);
      },
    };
  },
};

/** A node of a cluster counts only its own subscribers. */
const describeReceivers = (receivers: number, isCluster: boolean): Text =>
  isCluster
    ? text("The message was published.")
    : plural(receivers, "The message was published to 1 subscriber.", "The message was published to {0} subscribers.");

import type { ValueDecoder } from "../../../core/contract/decoding";
import type { EditSource } from "../../../core/contract/edit";
import type { Access } from "../../../core/contract/system";
import { editSource } from "../../kit/edits";
import type { RabbitEditContext, RabbitEditKind } from "./context";
import { identifyCluster } from "./identity";
import { EDITS_OF_RABBITMQ } from "./list";
import { moving } from "./move";
import { peeking } from "./peek";
import { publishing } from "./publish";
import { messageEditor, publishingDraft } from "./publish-draft";
import { deletion, purging } from "./remove";
import { sendingBack } from "./send-back";

export const KINDS: Readonly<Record<string, RabbitEditKind>> = {
  publish: publishing,
  publishInEditor: publishingDraft,
  sendBack: sendingBack,
  peek: peeking,
  move: moving,
  purge: purging,
  deleteQueue: deletion,
};

/** @param openContext the context of one step; only that of "apply" may send changes */
export function rabbitEdits(
  access: Access,
  decoder: ValueDecoder | undefined,
  openContext: (step: "plan" | "apply", signal: AbortSignal) => RabbitEditContext,
): EditSource {
  return editSource({
    system: "RabbitMQ",
    access,
    decoder,
    edits: EDITS_OF_RABBITMQ,
    kinds: KINDS,
    editor: messageEditor,
    identify: ({ api, signal }) => identifyCluster(api, signal),
    async withContext({ step }, signal, run) {
      const context = openContext(step, signal);
      try {
        return await run(context);
      } finally {
        if (step === "apply") context.api.close();
      }
    },
  });
}

import type { Address } from "../../../core/address";
import { count, text } from "../../../core/text";
import { allDone, type EditDraft, requiredContent, unsure } from "../../kit/edits";
import { lineBreakChange, overwriteLoss } from "../../kit/overwrite";
import { exists, getData, setData, type Znode } from "../client/requests";
import {
  changedMeanwhile,
  isSameZnode,
  selectedZnode,
  shownZnode,
  type Target,
  type ZnodeEditContext,
  type ZnodeEditKind,
} from "./context";

/** The most bytes that a server accepts by default (`jute.maxbuffer`). */
export const MAX_ACCEPTED_BYTES = 1_048_575;

/** Replaces the data of a znode, for data that cannot be saved as a document. */
export const dataSetting: ZnodeEditKind = {
  async form() {
    return [{ name: "data", type: "content", label: text("Data") }];
  },

  async draft({ client, signal }, targets, answers) {
    const target = selectedZnode(targets);
    const data = requiredContent(answers, "data");
    return {
      ...change(target, await client.one(getData(target.path), signal), data),
      question: text("Replace the value of {0}?", shownZnode(target.path)),
      button: text("Replace"),
    };
  },
};

/** Saves the document of a znode if its data are still those that were loaded. */
export async function savePlan(
  { client, signal }: ZnodeEditContext,
  address: Address,
  content: Uint8Array,
  loaded: Uint8Array,
): Promise<EditDraft<ZnodeEditContext>> {
  const target = selectedZnode([address]);
  const now = await client.one(getData(target.path), signal);
  if (now.data.equals(loaded)) return change(target, now, content);
  throw changedMeanwhile(target.path);
}

/** The server compares the version, but cannot tell a znode from one that was created again with that version. */
function change(
  { address, path }: Target,
  { data: before, stat }: Znode,
  data: Uint8Array,
): EditDraft<ZnodeEditContext> {
  const name = shownZnode(path);
  return {
    question: text("Save {0}?", name),
    destroys: overwriteLoss(before.length),
    lacksConditionalWrite: true,
    sideEffects: [
      ...(stat.session
        ? [text("It is ephemeral: the client with the session {0} may rely on its data or overwrite it.", stat.session)]
        : []),
      ...lineBreakChange(before, data),
    ],
    writes: [{ label: text("Data"), bytes: data, source: { name: path, role: "value" }, replaces: before }],
    warnings: data.length > MAX_ACCEPTED_BYTES ? [TOO_LARGE] : [],
    detail: [text("It is saved only if it is still at version {0}.", count(stat.version))],
    button: text("Save"),
    async run({ client, signal }) {
      if (!isSameZnode(await client.one(exists(path), signal), stat)) throw changedMeanwhile(path);
      await client.one(setData(path, data, stat.version), signal).catch((error: unknown) => {
        throw unsure(error, shownZnode(path), data.length > MAX_ACCEPTED_BYTES ? TOO_LARGE : undefined);
      });
      return allDone(text("{0} was saved.", name), [address]);
    },
  };
}

export const TOO_LARGE = text("Servers accept up to 1 MB, unless jute.maxbuffer allows more.");

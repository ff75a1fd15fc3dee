import type { ValueDecoder } from "../../../core/contract/decoding";
import type { EditSource } from "../../../core/contract/edit";
import type { Access } from "../../../core/contract/system";
import { editSource } from "../../kit/edits";
import { orUnidentified } from "../../kit/unidentified";
import { allowEdits, allowLooking } from "../allowed";
import { identifyProcess, readStats } from "../client/stats";
import { deletion, deletionByPattern, ttlChange } from "./change-keys";
import type { MemcachedEditContext, MemcachedEditKind } from "./context";
import { EDITS_OF_MEMCACHED } from "./list";
import { keySetting, savePlan, valueReplacement } from "./set-key";

export const KINDS: Readonly<Record<string, MemcachedEditKind>> = {
  setKey: keySetting,
  editKey: valueReplacement,
  replaceValue: valueReplacement,
  setTtl: ttlChange,
  delete: deletion,
  deletePattern: deletionByPattern,
};

/**
 * The edits of one connection. Planning uses the session's own client; applying has one of its own, and only where the profile
 * allows editing may that send changes.
 * @param forget discards the names that are known
 */
export const memcachedEdits = (
  access: Access,
  looking: () => Omit<MemcachedEditContext, "signal">,
  forget: () => void,
  decoder?: ValueDecoder,
): EditSource =>
  editSource({
    system: "Memcached",
    access,
    decoder,
    edits: EDITS_OF_MEMCACHED,
    kinds: KINDS,
    async withContext({ step }, signal, run) {
      const context = { ...looking(), signal };
      if (step === "plan") return run(context);
      const client = context.client.with(access === "edit" ? allowEdits : allowLooking);
      try {
        return await run({ ...context, client });
      } finally {
        client.close();
      }
    },
    identify: ({ client, signal }) => readStats(client, "", signal).then(identifyProcess, orUnidentified),
    forget,
    save: savePlan,
  });

import type { Address } from "../../../core/address";
import type { Edit } from "../../../core/contract/edit";
import { text } from "../../../core/text";
import { keyEdits } from "../../kit/keys/list";
import { parseTarget } from "../keys/target";

const isKey = (address: Address): boolean => parseTarget(address)?.kind === "key";

const edits = keyEdits("redis", ["redis.namespace", "redis.database"]);

export const EDITS_OF_REDIS: readonly Edit[] = [
  edits.setKey,
  edits.editKey,
  edits.replaceValue,
  { ...edits.onKey, id: "rename", title: text("Rename…"), group: "change", key: "rename" },
  {
    ...edits.setTtl,
    onMatches: {
      accepts: isKey,
      one: text("Set Time to Live of 1 Key…"),
      several: text("Set Time to Live of {0} Keys…"),
      all: text("Set Time to Live of All Matches…"),
    },
  },
  {
    ...edits.delete,
    onMatches: {
      accepts: isKey,
      one: text("Delete 1 Key…"),
      several: text("Delete {0} Keys…"),
      all: text("Delete All Matches…"),
    },
  },
  edits.deletePattern,
  {
    id: "publish",
    title: text("Publish to Channel…"),
    on: ["redis.channel", "redis.channels", "connection"],
    group: "create",
  },
];

import { randomBytes } from "node:crypto";
import { computeSlot, SLOTS } from "../client/cluster";
import { TEMPORARY_MARK } from "../permits/imports";
import { fromLatin1 } from "../values/entries";

const NEUTRAL = "0000";

const findSlot = (name: string): number => computeSlot(fromLatin1(name));

/** Endings by the bits of the slot that they flip in place of `NEUTRAL`. A CRC is linear, so this holds for any name. */
let endings: ReadonlyMap<number, string> | undefined;

function listEndings(): ReadonlyMap<number, string> {
  const found = new Map<number, string>();
  const neutral = findSlot(NEUTRAL);
  for (let number = 0; found.size < SLOTS; number++) {
    const ending = number.toString(36).padStart(NEUTRAL.length, "0");
    found.set(findSlot(ending) ^ neutral, ending);
  }
  return found;
}

/** Names for one import. Each begins with its key, to fit the user's ACL patterns, and has the key's slot, for RENAME. */
export function createTemporaryNames(isCluster: boolean): (key: string) => string {
  const suffix = TEMPORARY_MARK + randomBytes(6).toString("base64url");
  if (!isCluster) return (key) => key + suffix;
  return (key) => {
    endings ??= listEndings();
    return key + suffix + endings.get(findSlot(key) ^ findSlot(key + suffix + NEUTRAL));
  };
}

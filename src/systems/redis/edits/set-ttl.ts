import { gone } from "../../kit/keys/edited-key";
import { ttlSetting } from "../../kit/keys/ttl-setting";
import type { Command } from "../allowed";
import { ask } from "../client/deployment";
import { numberIn } from "../client/replies";
import type { RedisEditContext } from "../keys/edit-context";
import type { KeyTarget } from "../keys/target";
import { keyAt, type RedisEditKind, readTtls } from "./context";
import { ttlUndo } from "./undo/expiries";

export const buildTtlCommand = (key: Buffer, ttl: number | "none"): Command =>
  ttl === "none" ? ["PERSIST", key] : ["PEXPIRE", key, `${ttl}`];

/** Sets the time to live of one or more keys; "none" removes it. */
export const ttlChange: RedisEditKind = ttlSetting<RedisEditContext, KeyTarget>({
  keyAt,
  read: readTtls,
  undo: ttlUndo,
  async write({ opened: { deployment }, signal }, { db, key }, ttl) {
    const changed = numberIn(await ask(deployment, db, key, buildTtlCommand(key, ttl), signal));
    // PERSIST also returns 0 if there was no time to live.
    if (changed === 0 && numberIn(await ask(deployment, db, key, ["PTTL", key], signal)) === -2) throw gone(key);
  },
});

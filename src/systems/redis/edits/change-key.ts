import { child } from "../../../core/address";
import { utf8 } from "../../../core/bytes";
import { NO_LOSS } from "../../../core/edits/edit-plan";
import { Failure, hasCode } from "../../../core/failure";
import { text } from "../../../core/text";
import { invalid, required, unsure } from "../../kit/edits";
import { changedBy, gone, keyChanged, shownKey } from "../../kit/keys/edited-key";
import { ttlSetting } from "../../kit/keys/ttl-setting";
import { keyValue } from "../../kit/names/name-address";
import type { Command } from "../allowed";
import { computeSlot } from "../client/cluster";
import { ask } from "../client/deployment";
import { numberIn, textIn } from "../client/replies";
import type { RedisEditContext } from "../keys/edit-context";
import type { KeyTarget } from "../keys/target";
import { createReader, keyAt, type RedisEditKind, readTtls, requireKey } from "./context";

export const buildTtlCommand = (key: Buffer, ttl: number | "none"): Command =>
  ttl === "none" ? ["PERSIST", key] : ["PEXPIRE", key, `${ttl}`];

/** Sets the time to live of one or more keys; "none" removes it. */
export const ttlChange: RedisEditKind = ttlSetting<RedisEditContext, KeyTarget>({
  keyAt,
  read: readTtls,
  async write({ opened: { deployment }, signal }, { db, key }, ttl) {
    const changed = numberIn(await ask(deployment, db, key, buildTtlCommand(key, ttl), signal));
    // PERSIST also returns 0 if there was no time to live.
    if (changed === 0 && numberIn(await ask(deployment, db, key, ["PTTL", key], signal)) === -2) throw gone(key);
  },
});

/** Renames a key within its database. RENAMENX guarantees that no existing key is replaced. */
export const renaming: RedisEditKind = {
  async form(_, targets) {
    const { key } = requireKey(targets);
    return [
      {
        name: "name",
        type: "text",
        label: text("New name"),
        help: text("The full key name, including its prefix."),
        ...(utf8(key) === undefined ? {} : { fallback: utf8(key) ?? "" }),
      },
    ];
  },

  async draft(context, targets, answers) {
    const { db, database, key } = requireKey(targets);
    const name = required(answers, "name");
    const to = Buffer.from(name);
    const [was, will] = [shownKey(key), shownKey(to)];
    if (to.equals(key)) throw invalid(text("{0} already has this name.", was));
    if (context.opened.deployment.mode === "cluster" && computeSlot(key) !== computeSlot(to)) {
      throw new Failure({
        code: "unsupported",
        what: text("{0} and {1} belong to different slots of the cluster.", was, will),
        fix: text("In a cluster, a key can only be renamed within its slot: names with the same {…} are in one slot."),
      });
    }
    if (textIn(await createReader(context, { db, key }).ask("TYPE")) === "none") throw gone(key);
    if (textIn(await createReader(context, { db, key: to }).ask("TYPE")) !== "none") throw taken(will);
    return {
      question: text("Rename {0} to {1}?", was, will),
      destroys: NO_LOSS,
      sideEffects: [],
      writes: [],
      compared: [{ label: text("Name"), bytes: to, source: { ...keyValue(to), role: "header" }, replaces: key }],
      warnings: [text("Programs that use the old name will no longer find it.")],
      detail: [text("Its value and time to live are unchanged.")],
      button: text("Rename"),
      async run(context) {
        const {
          opened: { deployment },
          signal: now,
        } = context;
        try {
          const renamed = numberIn(await ask(deployment, db, key, ["RENAMENX", key, to], now));
          if (renamed === 0) throw taken(will);
        } catch (error) {
          if (hasCode(error, "unknown") && textIn(await ask(deployment, db, key, ["TYPE", key], now)) === "none")
            throw gone(key);
          throw unsure(error, was);
        }
        const outcome = keyChanged(context, { database, key }, text("Renamed {0} to {1}.", was, will));
        return { ...outcome, changed: changedBy(context, database, [key, to]), reveal: child(database, to) };
      },
    };
  },
};

const taken = (name: string): Failure =>
  new Failure({
    code: "changed",
    what: text("The key {0} already exists.", name),
    fix: text("Choose another name, or delete that key first."),
  });

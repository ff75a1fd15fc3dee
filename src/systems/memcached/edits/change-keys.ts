import type { Failure } from "../../../core/failure";
import { globber } from "../../../core/names/matcher";
import { size, text } from "../../../core/text";
import { type KeyRemoval, keyDeletion, patternDeletion } from "../../kit/keys/deletion";
import { type EditedKey, gone } from "../../kit/keys/edited-key";
import { ttlSetting } from "../../kit/keys/ttl-setting";
import { beginDump } from "../client/begin-dump";
import { namesIn } from "../client/dumped-items";
import { isPlain, writtenKey } from "../client/items";
import { readStats } from "../client/stats";
import {
  assertChangeable,
  encodeExpiry,
  keyAt,
  type MemcachedEditContext,
  resolveSpace,
  ttlLimit,
  unchangeable,
} from "./context";

/** milliseconds to wait while the server makes another list */
const TIMEOUT_MS = 5_000;

export const ttlChange = ttlSetting<MemcachedEditContext, EditedKey>({
  keyAt,
  limit: ttlLimit,
  async read({ items, signal }, keys) {
    const found = await items.lookAt(
      keys.map(({ key }) => key),
      signal,
    );
    return found.map((item) => (item === "gone" ? -2 : item?.ttl));
  },
  async write({ client, signal, now }, { key }, ttl) {
    assertChangeable(key);
    const line = `touch ${writtenKey(key)} ${encodeExpiry(ttl, now)}`;
    const found = await client.ask([{ line }], signal, (responses) => responses.match(/^TOUCHED$/, "NOT_FOUND"));
    if (!found) throw gone(key);
  },
});

const removal: KeyRemoval<MemcachedEditContext, EditedKey> = {
  keyAt,
  async contents({ items, signal }, keys) {
    const found = await items.lookAt(
      keys.map(({ key }) => key),
      signal,
    );
    return found.map((item) => {
      if (item === "gone") return undefined;
      return item?.memory === undefined ? text("size unknown") : text("{0} of memory", size(item.memory));
    });
  },
  async remove({ client, signal }, keys) {
    const possible = keys.filter(({ key }) => isPlain(key));
    const requests = possible.map(({ key }) => ({ line: `delete ${writtenKey(key)}` }));
    const existed = new Map<EditedKey, boolean>();
    let lost: Failure | undefined;
    if (possible.length)
      await client
        .ask(requests, signal, async (responses) => {
          for (const key of possible) existed.set(key, (await responses.match(/^DELETED$/, "NOT_FOUND")) !== undefined);
        })
        .catch((error: Failure) => {
          lost = error;
        });
    return keys.map((key) => existed.get(key) ?? (isPlain(key.key) ? (lost ?? gone(key.key)) : unchangeable(key.key)));
  },
};

export const deletion = keyDeletion(removal);

/** Deletes the keys that match when the edit is planned. They are listed first, and no other key is deleted. */
export const deletionByPattern = patternDeletion({
  ...removal,
  resolveSpace,
  keyIn: ({ database }, key) => ({ database, key }),
  async scan({ client, signal }: MemcachedEditContext, _, pattern, found) {
    const matches = globber(Buffer.from(pattern));
    const stats = await readStats(client, "", signal);
    const dump = await client.inTime(signal, (inner) => beginDump(client, stats, TIMEOUT_MS, inner));
    const next = () => client.inTime(signal, (inner) => dump.next(inner));
    try {
      for (let lines = await next(); lines; lines = await next()) found(namesIn(lines).toArray().filter(matches));
    } finally {
      dump.close();
    }
    return text("Memcached's list can miss keys that were used recently. Repeat this later, or use “Go to Key…”.");
  },
});

// Work on a server, with the observer that the editor has. Each fails unless it has read all items.
import assert from "node:assert/strict";
import { join } from "node:path";
import { child, formatAddress, root } from "../../../src/core/address";
import { createApi } from "../../../src/observer/create-api";
import { applyRestore } from "../../../src/observer/edits/checkpoints/apply-restore";
import { CheckpointStore } from "../../../src/observer/edits/checkpoints/checkpoint-store";
import { planRestore } from "../../../src/observer/edits/checkpoints/plan-restore";
import { saveCheckpoint } from "../../../src/observer/edits/checkpoints/save-checkpoint";
import { exportToFile } from "../../../src/observer/edits/transfer/export-items";
import { createPlainObserver, TEXT_ADDRESSES } from "../../../src/observer/plain-host";
import type { ServerTask } from "./task";

const { signal } = new AbortController();
/** Before Redis 7.2, reading a key resets its idle time. */
const allowTrace = true;
/** As many groups as the Search panel lists. */
const LISTED_GROUPS = 10_000;

export async function runServerTask(task: ServerTask, items: number, folder: string): Promise<void> {
  const { work, connection, place } = task;
  const profiles = [{ name: "bench", access: "edit", connections: [connection] }];
  const observer = createPlainObserver({ profiles, timeoutMs: 600_000 });
  const api = createApi(observer, TEXT_ADDRESSES);
  const address = child(root("bench", connection.system), ...place);
  const link = formatAddress(address);

  async function count(measure?: string): Promise<void> {
    const { distinct, why } = await api.count(link, { by: ["value.token"], measure, limit: LISTED_GROUPS, allowTrace });
    assert.equal(distinct, items, why);
  }

  async function search(): Promise<void> {
    let found = await api.search(link, { text: "needle", allowTrace });
    while (found.cursor) found = await api.search(link, { text: "needle", allowTrace, cursor: found.cursor });
    assert.ok(found.complete, found.why);
  }

  async function save(): Promise<void> {
    const { read } = await exportToFile(
      observer,
      { places: [address], allowTrace },
      join(folder, "export"),
      () => {},
      signal,
    );
    assert.equal(read, items);
  }

  /** Saves a checkpoint, changes the data, and restores it. */
  async function restore(): Promise<void> {
    const store = new CheckpointStore(join(folder, "checkpoints"), { id: "bench", name: "bench" });
    const call = { observer, store, progress: () => {}, signal };
    const checkpoint = await saveCheckpoint(call, [address], async () => true);
    assert.ok(checkpoint);
    await changeKeys(`${connection.url}`, items);
    assert.equal((await applyRestore(call, await planRestore(call, checkpoint))).state, "restored");
  }

  const connect = async () => void (await api.list(formatAddress(root("bench", connection.system))));
  const works = { connect, count, measure: () => count("value.amount"), text: search, export: save, restore };
  await works[work]().finally(() => observer.dispose());
}

/** Changes every second hash. */
async function changeKeys(url: string, keys: number): Promise<void> {
  const { Redis } = await import("ioredis");
  const client = new Redis(url);
  const script = "for n = 0, tonumber(ARGV[1]) - 1, 2 do redis.call('HSET', 'order:' .. n, 'tier', 'none') end";
  await client.eval(script, 0, keys).finally(() => client.disconnect());
}

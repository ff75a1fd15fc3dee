import type { ExportSource } from "../../../core/contract/transfer";
import { describeIdleReset } from "../../kit/search/trace";
import type { Opened } from "../client/connect";
import type { IdleTimeKeeper } from "../keys/idle-times";

/** Always reads from the primaries, since a replica may lack the newest writes. */
export const redisExports = (opened: Opened, locks: IdleTimeKeeper): ExportSource => ({
  trace: async () => (opened.noTouch ? undefined : describeIdleReset(0, true)),
  async *read(request, signal) {
    // The moment of the export's first line, from which its TTLs count.
    const startedAt = Date.now();
    const { KeyExport } = await import("./key-export");
    yield* new KeyExport(opened, locks, request, startedAt, signal).read();
  },
});

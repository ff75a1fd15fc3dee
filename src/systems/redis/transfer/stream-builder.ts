import type { TextCommand } from "../client/mixed-pipeline";
import { formatEntryId } from "../values/stream-ids";
import type { Delivery, StreamEntry, StreamState } from "./stream-line";
import type { TargetFeatures } from "./target-features";

const PLACEHOLDER = ["", ""];

const max = (...values: readonly bigint[]): bigint => values.toSorted((one, other) => Number(other - one))[0] ?? 0n;

/** The commands that create a stream with its groups. No command sets when a consumer was last seen. */
export class StreamBuilder {
  private length = 0;
  private lastId = 0n;

  constructor(
    private readonly key: string,
    private readonly state: StreamState,
    private readonly features: TargetFeatures,
    private readonly send: (command: TextCommand) => void,
  ) {
    for (const { name, lastDeliveredId, consumers } of state.groups) {
      send(["XGROUP", "CREATE", key, name, formatEntryId(lastDeliveredId), "MKSTREAM"]);
      if (features.hasIdleConsumers)
        for (const consumer of consumers) send(["XGROUP", "CREATECONSUMER", key, name, consumer]);
    }
  }

  add({ id: number, fields, pending }: StreamEntry): void {
    const { key, send } = this;
    const id = formatEntryId(number);
    this.lastId = number;
    // Only an entry that exists can be claimed.
    send(["XADD", key, id, ...(fields ?? PLACEHOLDER)]);
    for (const delivery of pending) send(this.toClaim(id, delivery));
    if (fields) this.length++;
    // XDEL sets the max deleted ID, which cannot be reset to 0-0.
    else send(this.length ? ["XDEL", key, id] : ["XTRIM", key, "MAXLEN", "0"]);
  }

  end(): void {
    const { key, send } = this;
    const { lastId, entriesAdded = 0n, maxDeletedId, groups } = this.state;
    if (!this.lastId && groups.length === 0) send(["XADD", key, "MAXLEN", "0", "0-1", ...PLACEHOLDER]);
    // Entries may have been added to the file.
    const counters = [
      "ENTRIESADDED",
      `${max(entriesAdded, BigInt(this.length))}`,
      "MAXDELETEDID",
      formatEntryId(maxDeletedId),
    ];
    const { hasStreamCounters } = this.features;
    send([
      "XSETID",
      key,
      formatEntryId(max(lastId, this.lastId, maxDeletedId)),
      ...(hasStreamCounters ? counters : []),
    ]);
    // This comes last, since newer servers limit it to the entries that were added.
    for (const { name, lastDeliveredId, entriesRead } of groups)
      if (hasStreamCounters && entriesRead !== undefined)
        send(["XGROUP", "SETID", key, name, formatEntryId(lastDeliveredId), "ENTRIESREAD", `${entriesRead}`]);
  }

  private toClaim(id: string, { group, consumer, deliveries, deliveredAt }: Delivery): TextCommand {
    const options = ["RETRYCOUNT", `${deliveries}`, "FORCE"];
    if (consumer === null && this.features.hasReleasedEntries)
      return ["XNACK", this.key, group, "FAIL", "IDS", "1", id, ...options];
    return ["XCLAIM", this.key, group, consumer ?? "", "0", id, "TIME", `${deliveredAt}`, ...options, "JUSTID"];
  }
}

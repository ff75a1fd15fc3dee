import { type Address, formatAddress } from "../../../../../core/address";
import type { WrittenRecord } from "../../../../../core/contract/edit";
import { hitId } from "../../../../../features/search/kept-hits";
import type { MonitorState } from "../../../../../features/subscription";
import type { SearchChoices } from "../../../../../webview/panel/protocol/search";
import type { PlacesSnapshot } from "../reading/snapshot";

interface RecordPages {
  /** Shows the newest records of a topic, or those in a range. */
  show(topic: Address, range: Partial<SearchChoices>): void;
  openRow(topic: Address, row: string): void;
}

/** Opens a sent record on its topic's page, as soon as the page has read it. */
export class AwaitedRecord {
  private awaited?: { readonly record: WrittenRecord; readonly since: number; readonly within: "newest" | "range" };

  constructor(private readonly pages: RecordPages) {}

  show(record: WrittenRecord): void {
    this.awaited = { record, since: Date.now(), within: "newest" };
    this.pages.show(record.topic, {});
  }

  /** Takes each state of a page. In a busy topic, or with an old timestamp, the record is not among the newest. */
  update(page: Address, { snapshot }: MonitorState<PlacesSnapshot>): void {
    if (!this.awaited || !snapshot || formatAddress(page) !== formatAddress(this.awaited.record.topic)) return;
    const { record, since, within } = this.awaited;
    const row = hitId(record);
    if (snapshot.hits.some((hit) => hitId(hit) === row)) {
      this.awaited = undefined;
      this.pages.openRow(page, row);
      return;
    }
    const isReading = snapshot.places.some(({ state }) => state === "searching");
    if (snapshot.takenAt <= since || isReading) return;
    this.awaited = undefined;
    if (within === "range") return;
    this.awaited = { record, since: Date.now(), within: "range" };
    const from = { kind: "offset", offset: String(record.offset) } as const;
    this.pages.show(page, { partitions: String(record.partition), from, order: "oldest", live: false });
  }
}

import type { Address } from "../../core/address";
import { isRecord } from "../../core/collections/is-record";
import type { Sighting, SightingMemory } from "../../features/locks/sightings";
import { type Check, computeDigest, HistoryStore, type HistoryStoreParts } from "./history-store";

/** Room for about 1,500 locks. */
const MAX_BYTES = 256 * 2 ** 10;

/** The holders that the lock monitors have last seen. */
export class StoredSightings extends HistoryStore<Sighting> {
  constructor(parts: HistoryStoreParts) {
    super({ name: "locks", maxBytes: MAX_BYTES, isItem: isSighting }, parts);
  }

  open(connection: Address): SightingMemory {
    return { computeDigest, load: () => this.load(connection), save: (list) => this.save(connection, list) };
  }
}

const isSighting = (value: unknown, isTime: Check): value is Sighting =>
  isRecord(value) &&
  typeof value.id === "string" &&
  isTime(value.takenAt) &&
  Array.isArray(value.holders) &&
  value.holders.every((holder) => Array.isArray(holder) && typeof holder[0] === "string" && isTime(holder[1])) &&
  Number.isSafeInteger(value.renewals) &&
  Number(value.renewals) >= 0 &&
  (value.renewedAt === undefined || isTime(value.renewedAt));

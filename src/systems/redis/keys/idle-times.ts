import type { Address } from "../../../core/address";
import type { ByteList } from "../../kit/names/byte-list";
import type { Opened } from "../client/connect";

/**
 * Is told about keys before their values are read. Reading resets a key's idle time, which would make a forgotten lock
 * look new.
 */
export interface IdleTimeKeeper {
  beforeOpening(opened: Opened, address: Address, signal: AbortSignal): Promise<void>;
  beforeReading(opened: Opened, db: number, keys: ByteList, signal: AbortSignal): Promise<void>;
}

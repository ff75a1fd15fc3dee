import type { Address } from "../../core/address";
import type { Text } from "../../core/text";

/** What the consumers of one topic, stream or queue have done since the mark. */
export interface Consumption {
  /** The topic, stream or queue. */
  readonly address: Address;
  /** Its name. */
  readonly source: string;
  /** Absent for a queue. */
  readonly group?: string;
  /** Committed or acknowledged since the mark. */
  readonly consumed: bigint;
  /** Those that waited at the mark, and the new ones; absent if unknown. */
  readonly available?: bigint;
  /** false: the numbers are upper bounds, such as offsets that include transaction markers. */
  readonly isExact: boolean;
  /** Such as "loyalty committed 37 of 40 records of purchases". It quotes no stored value. */
  readonly text: Text;
}

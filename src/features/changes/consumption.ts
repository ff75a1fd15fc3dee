import type { Address } from "../../core/address";
import type { Text } from "../../core/text";

/** What the consumers of one topic, stream or queue have done since the mark. */
export interface Consumption {
  /** The topic, stream or queue. */
  readonly address: Address;
  /** The name of the topic, stream or queue. */
  readonly source: string;
  /** The name of the consumer group. A queue has none. */
  readonly group?: string;
  /** The number of records or messages that were committed or acknowledged since the mark. */
  readonly consumed: bigint;
  /** The number of records or messages that waited at the mark or have arrived since. It is absent if it is unknown. */
  readonly available?: bigint;
  /** False if the numbers are upper bounds, as when offsets include transaction markers. */
  readonly isExact: boolean;
  /** A summary such as "loyalty committed 37 of 40 records of purchases". It quotes no stored value. */
  readonly text: Text;
}

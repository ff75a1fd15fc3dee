// The effective settings of places such as topics, for comparing two of them. State, such as offsets and leaders, is none.
import type { Address } from "../address";
import type { Gap } from "./coverage";

/**
 * What a comparison reads at an address.
 * - "topics": the names and settings of all topics.
 * - "topic": its settings, and the fields of its records.
 * - "settings", "records": only one of those two.
 */
export type ComparedKind = "topics" | "topic" | "settings" | "records";

export interface SettingsList {
  /** One for each topic at the address. */
  readonly places: readonly PlaceSettings[];
  /** True if the server may have left out places, which a gap then says. */
  readonly mayLackPlaces: boolean;
  readonly gaps: readonly Gap[];
}

export interface PlaceSettings {
  readonly name: string;
  readonly address: Address;
  /** The settings that could be read, by their names. A gap says why others are missing. */
  readonly settings: ReadonlyMap<string, Setting>;
  /** False if some could not be read. */
  readonly isWhole: boolean;
}

export interface Setting {
  readonly value: string | number | null;
  /** True if nobody has set it. A server of another version may not know such a setting at all. */
  readonly isDefault: boolean;
}

import type { Address } from "../address";
import { text } from "../text";

/**
 * Declares which parts of a system hold no stored values, so that agents may see them unmasked. Everything else is
 * withheld, which leaves a row with only its address, figures and fixed words.
 */
export interface Disclosure {
  /** The kinds of rows whose label and detail consist only of names and metadata. */
  readonly plainKinds: readonly string[];
  /** From this index on, the segments of a path are the values of fields, which `Session.keyFields` names. */
  readonly keyDepth?: number;
  /** True if a list's filter may be a query on contents, which the server would run on unmasked data. */
  readonly hasQueryFilter?: boolean;
  /** The database that a connection's settings name, as the first segment of a path. Agents stay in it. */
  findNamedDatabase?(values: Readonly<Record<string, unknown>>): string | undefined;
  /** Whether an address opens one entry of an item, whose value then lacks the name of its field. */
  isEntry?(address: Address): boolean;
  /** Whether the values at and below an address lack the field names that a mask needs, as in a log of commands. */
  isUnmaskable?(address: Address): boolean;
}

/** A field whose value is a part of the addresses of rows. */
export interface KeyField {
  readonly name: string;
  /** True if the field may have nested fields, which an address encodes in a form that cannot be masked. */
  readonly isOpaque?: boolean;
}

/** What a search for an agent must not read or match. */
export interface SearchScreen {
  isUnmaskable(address: Address): boolean;
  /** What a pattern may see of a key's name. */
  maskKey(name: Uint8Array): Uint8Array;
  /** Returns what a filter may see of each name in a folder; undefined if all names may be seen. */
  maskNames(folder: Address, signal: AbortSignal): Promise<((name: Uint8Array) => Uint8Array) | undefined>;
}

export const UNMASKABLE = text("The server's internal data is withheld from agents, because it cannot be masked.");

export const NAMELESS_COLUMNS = text("A file without a header is withheld, because its masked columns are unknown.");

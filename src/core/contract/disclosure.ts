import type { Address } from "../address";
import { text } from "../text";

/**
 * Says where a system has no stored values, so that agents may see it unmasked. Whatever is not declared here is
 * withheld from them: a row then has only its address, figures and fixed words.
 */
export interface Disclosure {
  /** the kinds of rows whose label and detail consist of names and metadata */
  readonly plainKinds: readonly string[];
  /** From this index on, the segments of a path are the values of fields, which `Session.keyFields` names. */
  readonly keyDepth?: number;
  /** true: a list's filter may be a query on contents, which the server would run unmasked */
  readonly hasQueryFilter?: boolean;
  /** Whether an address opens one entry of an item, whose value then lacks the name of its field. */
  isEntry?(address: Address): boolean;
  /** Whether the data at and below an address has values apart from the names of their fields, as a log of commands does. */
  isUnmaskable?(address: Address): boolean;
}

/** A field whose value is a part of the addresses of rows. */
export interface KeyField {
  readonly name: string;
  /** true: it may have fields of its own, which an address has in a form that cannot be masked */
  readonly isOpaque?: boolean;
}

/** What a search for an agent must not read or match. */
export interface SearchScreen {
  isUnmaskable(address: Address): boolean;
  /** Returns what a filter may see of each name in a folder; undefined if all names may be seen. */
  maskNames(folder: Address, signal: AbortSignal): Promise<((name: Uint8Array) => Uint8Array) | undefined>;
}

export const UNMASKABLE = text("The server's internal data is withheld from agents, because it cannot be masked.");

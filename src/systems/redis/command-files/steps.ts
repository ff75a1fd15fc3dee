// What a command does, as data. A command for several keys has a step for each.
import type { ByteString } from "./split-line";

/** As TYPE names them. */
export const KEY_TYPES = ["none", "string", "hash", "list", "set", "zset", "stream", "ReJSON-RL"] as const;
export type FileKeyType = (typeof KEY_TYPES)[number];

/** What a string holds, as far as commands depend on it. */
export const CONTENTS = ["unknown", "text", "integer", "decimal", "hyperLogLog"] as const;
export type StringContent = (typeof CONTENTS)[number];

export interface KeyExpiry {
  /** since 1970 if `isAbsolute`, and otherwise from the import */
  readonly ms: number;
  readonly isAbsolute: boolean;
}

/** Replaces a key by a string. */
export interface SetStep {
  readonly kind: "set";
  readonly key: ByteString;
  readonly value: ByteString;
  /** "allNew": no key of the command may exist */
  readonly condition?: "NX" | "XX" | "allNew";
  readonly expiry?: KeyExpiry | "keep";
  /** true: it fails for a key of another type */
  readonly returnsOld?: boolean;
}

/** Changes a value in place, and never leaves it empty. */
export interface ChangeStep {
  readonly kind: "change";
  readonly key: ByteString;
  readonly type: FileKeyType;
  /** the index of the key among the words */
  readonly keyAt: number;
  readonly rules: ChangeRules;
}

export interface ChangeRules {
  /** default: the key is created */
  readonly ifMissing?: "ignore" | "refuse";
  /** what the string must hold */
  readonly content?: StringContent;
  /** of a new stream entry; the server chooses what is absent */
  readonly entryId?: { readonly ms?: bigint; readonly sequence?: bigint };
  readonly group?: { readonly name: ByteString; readonly isNew: boolean };
}

export interface ExpireStep {
  readonly kind: "expire";
  readonly key: ByteString;
  /** absent: the key no longer expires */
  readonly expiry?: KeyExpiry;
  readonly conditions: readonly ("NX" | "XX" | "GT" | "LT")[];
}

export type KeyStep = SetStep | ChangeStep | ExpireStep | { readonly kind: "delete"; readonly key: ByteString };

export type ControlStep =
  { readonly kind: "select"; readonly db: number } | { readonly kind: "multi" | "exec" | "quit" | "ignored" };

export type CommandStep = KeyStep | ControlStep;

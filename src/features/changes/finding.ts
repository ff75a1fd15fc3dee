import type { Address } from "../../core/address";
import type { DocumentPart } from "../../core/contract/document";
import type { Text } from "../../core/text";
import type { CHANGE_RULES } from "../rules/catalog";
import type { Change } from "./change";

export type RuleId = keyof typeof CHANGE_RULES;

/** Something that looks wrong. */
export interface Finding {
  readonly rule: RuleId;
  /** The key pattern, topic or group that it is about, which is the same in each run. */
  readonly subject: string;
  /** one sentence */
  readonly text: Text;
  /** the rows that it is about, as in `Change.address` */
  readonly addresses: readonly Address[];
  /** text that the faulty code probably contains: a prefix, a topic or a directory */
  readonly searchText?: string;
  /** true: programs get it in `warnings`, and it fails only a strict check */
  readonly isWarning?: boolean;
  /** Without it, the finding is still there while one of its items is unchanged. */
  readonly recheck?: Recheck;
}

/**
 * Whether a finding is still there after a later run in which its rule is silent; undefined if that is unknown. The
 * rule alone cannot tell, since what the first run left has become the usual state. It must not keep its mark alive.
 */
export type Recheck = (run: LaterRun) => boolean | undefined | Promise<boolean | undefined>;

export interface LaterRun {
  /** The finding's items that still exist, and the siblings that this run wrote. Of a topic, only the new records. */
  readonly items: readonly Change[];
  /** The present value of one of `items`; undefined if it was not read or not kept. */
  readDocument(item: Change): Promise<DocumentPart | undefined>;
  readonly signal: AbortSignal;
}

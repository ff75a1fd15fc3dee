import type { Address } from "../../core/address";
import type { Text } from "../../core/text";
import type { CHANGE_RULES } from "../rules/catalog";
import type { Change } from "./change";

export type RuleId = keyof typeof CHANGE_RULES;

export interface FindingItem {
  readonly address: Address;
}

export const isChange = (item: FindingItem): item is Change => "kind" in item;

/** Something that looks wrong. */
export interface Finding {
  readonly rule: RuleId;
  /** The key pattern, topic or group that it is about, which is the same in each run. */
  readonly subject: string;
  /** one sentence */
  readonly text: Text;
  /** What it is about: the changes themselves, where the rule has them, since there may be 500,000. */
  readonly items: readonly FindingItem[];
  /** text that the faulty code probably contains: a prefix, a topic or a directory */
  readonly searchText?: string;
  /** true: programs get it in `warnings`, and it fails only a strict check */
  readonly isStrictOnly?: boolean;
  /** What the `recheck` of its rule needs, such as a field and its type. It is stored, so it has no values of items. */
  readonly symptom?: Readonly<Record<string, string | number | boolean | readonly string[]>>;
  /** For masking a sentence that quotes more than its first item: the plain names in it, and the quoted items. */
  readonly quotes?: { readonly names: readonly string[]; readonly from: readonly Address[] };
}

type Identified = Pick<Finding, "rule" | "subject" | "symptom">;

/** The members of a symptom that tell two findings about one subject apart. */
const IDENTIFYING = ["kind", "odd", "format", "topic"] as const;

/** Whether the findings of two runs have the same cause. */
export const isSameFinding = (one: Identified, other: Identified): boolean =>
  one.rule === other.rule &&
  one.subject === other.subject &&
  IDENTIFYING.every((member) => one.symptom?.[member] === other.symptom?.[member]);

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

/** The members of a symptom that list what a finding is about: fields, exchanges or tasks. */
const AFFECTED = ["paths", "exchanges", "tasks"] as const;

const listAffected = ({ symptom }: Identified) => AFFECTED.flatMap((member) => symptom?.[member] ?? []);

/** Whether a finding has the same cause as one of an earlier run, and is about nothing that is new. */
export const repeatsFinding = (later: Identified, earlier: Identified): boolean =>
  later.rule === earlier.rule &&
  later.subject === earlier.subject &&
  IDENTIFYING.every((member) => later.symptom?.[member] === earlier.symptom?.[member]) &&
  listAffected(later).every((part) => listAffected(earlier).includes(part));

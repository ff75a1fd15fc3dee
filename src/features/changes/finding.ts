import type { Address } from "../../core/address";
import type { Text } from "../../core/text";
import type { CHANGE_RULES } from "../rules/catalog";
import type { Change } from "./change";

export type RuleId = keyof typeof CHANGE_RULES;

export interface FindingItem {
  readonly address: Address;
}

export const isChange = (item: FindingItem): item is Change => "kind" in item;

/** Something in a run that looks wrong to a rule. */
export interface Finding {
  readonly rule: RuleId;
  /** The key pattern, topic or group that the finding is about. It is the same in each run. */
  readonly subject: string;
  /** The real name of the group or queue, whose numbers `subject` generalizes. It is ignored by either. */
  readonly name?: string;
  /** One sentence that says what is wrong. It may quote stored values. */
  readonly text: Text;
  /** The affected items. A rule passes the changes themselves where it has them, since there may be 500,000. */
  readonly items: readonly FindingItem[];
  /** A text that the faulty code probably contains, such as a prefix, a topic or a directory. */
  readonly searchText?: string;
  /**
   * The facts that a later run needs to check the finding again, such as a field and its type. They are stored, so they
   * contain no values of items.
   */
  readonly symptom?: Readonly<Record<string, string | number | boolean | readonly string[]>>;
  /**
   * The plain names in `text`, and the items that it quotes. Masking needs them if it quotes more than the first item.
   */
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

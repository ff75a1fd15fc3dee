import type { RuleId } from "../../features/changes/finding";
import type { Check } from "./checks";
import { duplicateRecord } from "./checks/duplicate-record";
import { lockLeft } from "./checks/lock-left";
import { unconsumed, unconsumedByNewGroup } from "./checks/unconsumed";
import { undecodable } from "./checks/undecodable";
import { noExpiry, similarName } from "./checks/with-mark";

/** What a location has: items, the records of a log, or locks that can be recognized. */
export type LocationContent = "items" | "records" | "locks";

export interface ListedCheck {
  readonly rule: RuleId;
  readonly check: Check;
  /** Without this, a location does not count as checked by the rule. */
  readonly needs?: LocationContent;
  /** Set for each rule or case that 0.3.0 lacks, so that neither its findings nor its gaps fail a check that passed. */
  readonly isWarning?: boolean;
}

/** In the order in which their findings are listed. */
export const CHECKS: readonly ListedCheck[] = [
  { rule: "lock-left", check: lockLeft, needs: "locks" },
  { rule: "no-expiry", check: noExpiry, needs: "items" },
  { rule: "similar-name", check: similarName },
  { rule: "duplicate-record", check: duplicateRecord, needs: "records" },
  { rule: "undecodable", check: undecodable },
  { rule: "unconsumed", check: unconsumed, needs: "records" },
  { rule: "unconsumed", check: unconsumedByNewGroup, needs: "records", isWarning: true },
];

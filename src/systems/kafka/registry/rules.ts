import { isRecord } from "../../../core/collections/is-record";
import type { SchemaRule } from "../../../core/contract/decoding";

/**
 * The rules of Confluent's `ruleSet` that decide whether a written record is right. The registry has already merged the
 * default and override rule sets into it. Migration rules are omitted, because only readers run them.
 */
export function parseRules(ruleSet: unknown): readonly SchemaRule[] {
  const { domainRules, encodingRules, enableAt } = isRecord(ruleSet) ? ruleSet : {};
  // A gateway or a broker runs the others, also for our records.
  if (enableAt && enableAt !== "ALL" && enableAt !== "CLIENT") return [];
  return [domainRules, encodingRules]
    .flat()
    .filter(isRecord)
    .filter(({ disabled, kind, mode }) => disabled !== true && (kind === "CONDITION" || mode !== "READ"))
    .map(({ name, type, kind }) => ({ name: String(name), type: String(type), isCondition: kind === "CONDITION" }));
}

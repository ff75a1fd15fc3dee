import type { ApiIgnored, ApiLevel } from "../../api";
import type { StateRule } from "../../features/rules/catalog";
import type { Leveled } from "../../features/rules/level";

export function apiLevel(row: Leveled, [rule]: readonly StateRule[]): ApiLevel {
  const level = row.level ?? rule?.severity;
  return level === "off" ? { ignored: true } : level ? { severity: level } : {};
}

export const apiIgnored = (ignored: number | undefined): ApiIgnored => (ignored ? { ignored } : {});

import type { ListedCheck } from "../checks";
import { stillHasSymptom } from "./wrong-values/recheck";
import { wrongValues } from "./wrong-values/value-check";

export const WRONG_VALUES: readonly ListedCheck[] = [
  {
    rules: ["missing-value", "changed-shape", "wrong-unit", "undecodable", "duplicate-record"],
    check: wrongValues,
    recheck: stillHasSymptom,
    isStrictOnly: true,
  },
];

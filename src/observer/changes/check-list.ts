import type { ListedCheck } from "./checks";
import { duplicateRecord } from "./checks/duplicate-record";
import { FAILED_WORK } from "./checks/failed-work";
import { JOBS } from "./checks/jobs";
import { lockLeft } from "./checks/lock-left";
import { stillHasFormat, undecodable } from "./checks/undecodable";
import { UNREAD_WORK } from "./checks/unread-work";
import { noExpiry, similarName, stillExists, stillLacksExpiry } from "./checks/with-mark";
import { stillHasSymptom } from "./checks/wrong-values/recheck";
import { wrongValues } from "./checks/wrong-values/value-check";

/** In the order in which their findings are listed. */
export const CHECKS: readonly ListedCheck[] = [
  { rules: ["lock-left"], check: lockLeft, needs: "locks" },
  { rules: ["no-expiry"], check: noExpiry, recheck: stillLacksExpiry, needs: "items" },
  { rules: ["similar-name"], check: similarName, recheck: stillExists, seesIdleQueues: true },
  { rules: ["duplicate-record"], check: duplicateRecord, needs: "records" },
  { rules: ["undecodable"], check: undecodable, recheck: stillHasFormat },
  JOBS,
  ...UNREAD_WORK,
  ...FAILED_WORK,
  {
    rules: ["missing-value", "changed-shape", "wrong-unit", "undecodable", "duplicate-record"],
    check: wrongValues,
    recheck: stillHasSymptom,
    isStrictOnly: true,
  },
];

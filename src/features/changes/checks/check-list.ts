import type { ListedCheck } from "./check";
import { duplicateRecord } from "./duplicate-record";
import { FAILED_WORK } from "./failed-work";
import { JOBS } from "./jobs";
import { lockLeft } from "./lock-left";
import { stillHasFormat, undecodable } from "./undecodable";
import { UNREAD_WORK } from "./unread-work";
import { noExpiry, similarName, stillExists, stillLacksExpiry } from "./with-mark";
import { stillHasSymptom } from "./wrong-values/recheck";
import { wrongValues } from "./wrong-values/value-check";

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
  },
];

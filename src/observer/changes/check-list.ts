import type { ListedCheck } from "./checks";
import { duplicateRecord } from "./checks/duplicate-record";
import { FAILED_WORK } from "./checks/failed-work";
import { JOBS } from "./checks/jobs";
import { lockLeft } from "./checks/lock-left";
import { stillHasFormat, undecodable } from "./checks/undecodable";
import { UNREAD_WORK } from "./checks/unread-work";
import { noExpiry, similarName, stillExists, stillLacksExpiry } from "./checks/with-mark";
import { WRONG_VALUES } from "./checks/wrong-values";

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
  ...WRONG_VALUES,
];

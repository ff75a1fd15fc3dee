import { inSlices } from "../../../core/deadline";
import { findDuplicateRecords } from "../rules/duplicate-record";
import type { Check } from "./check";

export const duplicateRecord: Check = {
  start:
    () =>
    async ({ changes, signal }) => ({ findings: await inSlices(findDuplicateRecords(changes), signal) }),
};

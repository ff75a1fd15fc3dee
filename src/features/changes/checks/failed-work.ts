import type { ListedCheck } from "./check";
import { deadLetter, recheckDeadLetters } from "./failed-work/dead-letter";
import { failedTask, recheckTasks } from "./failed-work/failed-task";
import { fileOutput, recheckMarker } from "./failed-work/file-output";
import { openTransaction } from "./failed-work/open-transaction";

export const FAILED_WORK: readonly ListedCheck[] = [
  { rules: ["dead-letter"], check: deadLetter, recheck: recheckDeadLetters },
  { rules: ["failed-task"], check: failedTask, recheck: recheckTasks, needs: "records" },
  { rules: ["open-transaction"], check: openTransaction, needs: "records" },
  {
    rules: ["unfinished-output", "overwritten-file"],
    check: fileOutput,
    recheck: recheckMarker,
    needs: "items",
  },
];

import type { ListedCheck } from "../checks";
import { unconsumed, unconsumedByNewGroup } from "./unconsumed";

export const UNREAD_WORK: readonly ListedCheck[] = [
  { rules: ["unconsumed"], check: unconsumed, needs: "records" },
  { rules: ["unconsumed"], check: unconsumedByNewGroup, needs: "records", isWarning: true },
];

import type { ListedCheck } from "../checks";

export const FAILED_WORK: readonly ListedCheck[] = [];

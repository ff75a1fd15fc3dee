import type { ListedCheck } from "../checks";

export const WRONG_VALUES: readonly ListedCheck[] = [];

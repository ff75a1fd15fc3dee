import type { DeadLetters } from "../../core/contract/lag";
import type { GroupLag } from "./snapshot";

/** The dead letters that the editor names instead of the verdict: such a queue is not meant to have a consumer. */
export const getDeadLetters = ({ sample, verdict }: GroupLag): DeadLetters | undefined =>
  verdict.state === "STOPPED" ? sample.deadLetters : undefined;

import type { HealthSample, MissingHealth } from "../../core/contract/health";
import { text } from "../../core/text";

/**
 * How long a sudden loss of the majority makes the state unknown. It exceeds the default failure detection of ZooKeeper
 * and MongoDB, whose surviving nodes report the others as up until then.
 */
const DETECTION_MS = 30_000;

const UNCONFIRMED: MissingHealth = {
  what: text("Whether a majority is left"),
  why: text("Most nodes have just stopped responding, and the others may not have noticed yet."),
  hides: "state",
};

/**
 * Detects that most nodes have just stopped responding. Normally, a node that serves proves that its cluster has a
 * majority, even if the others are unreachable from here. Just after they have stopped, it does not.
 */
export class SuddenLoss {
  private hadMajority = false;
  private lostAt = Number.NEGATIVE_INFINITY;

  /** Returns what hides the state, if the majority has just become unreachable. */
  check({ nodes, takenAt }: HealthSample): MissingHealth | undefined {
    const hasMajority = nodes.filter(({ status }) => status === "up").length > nodes.length / 2;
    if (this.hadMajority && !hasMajority) this.lostAt = takenAt;
    this.hadMajority = hasMajority;
    const isRecent = !hasMajority && takenAt - this.lostAt < DETECTION_MS;
    const isInDoubt = isRecent && nodes.some(({ status }) => status === "unreachable");
    return isInDoubt ? UNCONFIRMED : undefined;
  }
}

import type { Text } from "../text";

/** Which node has answered. Present only if the connection is set to read from replicas. */
export interface Origin {
  /** true: at least a part is from a replica, and may be stale; false: the primary had to answer instead */
  readonly isReplica: boolean;
  /** shown with the answer: "From replica 10.0.0.2:6379, may be stale" */
  readonly label: Text;
}

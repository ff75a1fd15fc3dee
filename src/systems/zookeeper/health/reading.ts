import type { Failure } from "../../../core/failure";
import type { LearnerCounts, ServerStatus } from "../client/four-letter-words";
import type { Membership } from "./membership";

/** What the servers report at one moment. */
export interface EnsembleReading {
  readonly takenAt: number;
  /** the last one that could be read */
  readonly membership: Membership | Failure;
  /** at least one has a status */
  readonly servers: readonly ServerReading[];
}

/** What one address responded. Several addresses may lead to the same server. */
export interface ServerReading {
  /** `host:port` */
  readonly address: string;
  /** absent: it is unknown which member this is */
  readonly id?: string;
  readonly status: ServerStatus | Failure;
  /** only read while some member does not respond */
  readonly counts?: LearnerCounts | Failure;
}

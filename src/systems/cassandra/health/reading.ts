import type { Address } from "../../../core/address";
import type { Failure } from "../../../core/failure";
import type { Layout } from "./layout";
import type { Member } from "./members";
import type { LivenessReading } from "./read-liveness";

/** Everything that was read for one sample. */
export interface Reading {
  readonly takenAt: number;
  /** the connection's row */
  readonly top: Address;
  /** the coordinator comes first */
  readonly members: readonly Member[];
  readonly layout: Layout;
  readonly liveness: LivenessReading;
  /** by node id, for the listed servers: true if it responded from here */
  readonly direct: ReadonlyMap<string, Failure | true>;
  readonly user?: string;
}

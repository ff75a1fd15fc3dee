// What the container engine knows of a group.
import type { Address } from "../../../core/address";
import type { Position } from "../../../core/contract/lag";
import type { ContainerRun } from "../../../core/contract/programs";
import type { Text } from "../../../core/text";
import type { LagCause } from "../lag-cause";

/** Where a group's members run. It is known before the group is judged. */
export interface Placement {
  /** The container of each present member, by the member's ID. */
  readonly members: ReadonlyMap<string, ContainerRun>;
  /** See `MemberNames`. It also has the members that have left. */
  readonly names: ReadonlyMap<string, string>;
  /** The service of each client ID that only one service has used. */
  readonly clients: ReadonlyMap<string, string>;
}

export interface GroupContainers extends Pick<Placement, "members"> {
  /** True if the group has members, and each is in a container. */
  readonly areAll: boolean;
  /** The runs of the group's services, oldest first, or else that of a doubtful note. */
  readonly runs: readonly ContainerRun[];
  readonly serverRuns: readonly ContainerRun[];
  readonly note?: ContainerNote;
}

/** The fact about a container that best explains a group's state. */
export interface ContainerNote {
  /**
   * The first three have a `cause`. An "owner" has the work that waits, and a "doubtful" exit is
   * that of a container which may have nothing to do with the group.
   */
  readonly kind: "crashLoop" | "exit" | "lockWait" | "stop" | "owner" | "doubtful";
  readonly text: Text;
  readonly advice?: Text;
  /** It takes the place of a cause that is only guessed from times. */
  readonly cause?: LagCause;
  /** The run whose log tells more. */
  readonly run: ContainerRun;
  /** The first uncommitted record of a crash loop, if only one partition is held up. */
  readonly position?: Position;
  readonly wait?: LockWait;
}

/** A container's wait for a lock, which a running recording sees. */
export interface LockWait {
  readonly waiter: ContainerRun;
  readonly holder?: ContainerRun;
  readonly connection: Address;
  /** The lock's row in the recording, and its name as it is shown. */
  readonly lock: { readonly id: string; readonly name: string };
}

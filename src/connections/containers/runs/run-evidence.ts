import type { ContainerRun } from "../../../core/contract/programs";
import type { ContainerStatus } from "../container";

type Mutable<T> = { -readonly [K in keyof T]: T[K] };

/** A run, with what the events and the inspections have told about it. */
export interface RunEvidence {
  readonly run: Mutable<ContainerRun>;
  code?: number;
  hasStartEvent?: boolean;
  /** False if only an inspection has shown the exit, so that the events of its cause are gone too. */
  hasExitEvent?: boolean;
  /** True if the engine has sent it any signal. */
  isSignaled?: boolean;
  /** When the engine was asked to kill or restart it, or has begun to stop it. */
  requestedAt?: number;
  stopEventAt?: number;
  outOfMemoryAt?: number;
  /** True if an event or an inspection says that the engine restarts it by itself. */
  isRestarted?: boolean;
  /** The engine's count of restarts, including the one after this run. */
  restarts?: number;
  /** The latest inspection between its exit and the next start. */
  inspected?: ContainerStatus;
  /** True if that inspection came so soon after the exit that a restart may have been under way. */
  isUnsettled?: boolean;
}

// What is known of the programs that the user runs on this machine. All times are milliseconds since 1970.
import type { Text } from "../text";

export interface Period {
  readonly from: number;
  readonly to: number;
}

export interface SourceLine {
  readonly path: string;
  readonly line: number;
}

/** Why a debugger has stopped a program. "other" is the Pause button, the program's entry, or an adapter's own reason. */
export type PauseReason = "breakpoint" | "step" | "exception" | "other";

/** What stands still. Beside a held interpreter or virtual machine, the threads of native libraries go on. */
export type PauseScope = "thread" | "interpreter" | "process";

/** A time in which a debugger or the container engine holds a program. Steps that follow each other at once are one pause. */
export interface Pause {
  readonly from: number;
  /** It is absent while the pause lasts. */
  readonly to?: number;
  /** When a container was first seen paused, if the engine has forgotten since when. `from` is then only the earliest time. */
  readonly seenAt?: number;
  /** The latest line at which the program has stood. */
  readonly line?: SourceLine;
  /** The reason of its first stop. It is absent for a container, and in a run that 0.9.0 has stored. */
  readonly reason?: PauseReason;
  /** It is absent if `reason` is. Such a pause counts as one of the whole process. */
  readonly holds?: PauseScope;
  /** The times in which a single held thread has run between two stops, oldest first. */
  readonly steps?: readonly Period[];
}

/** A program from its start to its end. */
export interface ProgramRun {
  readonly name: string;
  readonly from: number;
  /** It is absent while the program runs. */
  readonly to?: number;
  /** True if the user has ended the program, which is then no crash. */
  readonly wasStopped?: boolean;
  /** Oldest first. The pauses of different threads may overlap. */
  readonly pauses: readonly Pause[];
}

/** One process under a debugger of this window. */
export interface DebugRun extends ProgramRun {
  readonly pid?: number;
  /** It is given if the debugger serves only one runtime, and may not name its process. */
  readonly runtime?: Runtime;
  /** True if the debugger was attached. The run is then only a part of the process's life. */
  readonly isAttached?: boolean;
  /** The port on this machine to which the debugger was attached. Its owner shows the process. */
  readonly debugPort?: number;
}

/** A container from one start to the next exit. It stays the same object while it changes. */
export interface ContainerRun extends ProgramRun {
  readonly kind: "container";
  readonly id: string;
  /** Its Compose service, or else the container alone. Only the key tells projects apart. */
  readonly service: { readonly key: string; readonly name: string };
  readonly hostname?: string;
  /** It is empty if the run had ended before it was listed: the engine keeps no past addresses. */
  readonly networks: readonly RunNetwork[];
  /** It is absent while the container runs. */
  readonly exit?: ContainerExit;
  /** True if the container no longer exists, and so has no log. */
  readonly isRemoved: boolean;
  /** The command line that prints the end of its log. It is absent if there is no log. */
  readonly logCommand?: string;
}

export interface RunNetwork {
  readonly address: string;
  readonly prefixLength: number;
  readonly gateway: string;
  /** The IPv6 address, or an empty string. */
  readonly otherAddress: string;
}

export interface ContainerExit {
  /**
   * - "finished" has the code 0, and "crash" another one.
   * - "childMemory" follows a kill of one of its processes for lack of memory.
   * - "kill" has the code of a SIGKILL, but no known sender. "likelyMemory" also has a sign of a lack of memory.
   * - "stopOrKill" is a signal that may have been the user's stop. With "stopOrMemory", it may also be a lack of memory.
   * - With "unknown", the engine no longer has the code.
   */
  readonly reason:
    | "stop"
    | "finished"
    | "crash"
    | "memory"
    | "childMemory"
    | "likelyMemory"
    | "kill"
    | "stopOrKill"
    | "stopOrMemory"
    | "unknown";
  readonly code?: number;
  /**
   * What has followed. The engine has "restarted" the container by itself, or a stop was part of a restart. It is
   * "restarting" while the engine waits to do so, and "stopped" if the user has kept the engine from it. That
   * becomes "started" once the user starts it again.
   */
  readonly sequel?: "restarted" | "restarting" | "stopped" | "started";
  /** The time of that stop, if it is known. */
  readonly stoppedAt?: number;
  /** True if nothing rules out a stop, at which a program may exit with any code. */
  readonly mayBeStop?: boolean;
  /** True if the engine has restarted it several times, and this run has ended soon after its start. */
  readonly isInLoop?: boolean;
}

/** One end of a TCP connection. An IPv4 address is never in its IPv6 form. */
export interface Endpoint {
  readonly host: string;
  readonly port: number;
}

/** The local end of a process's connection to a server. It was opened between the looks at `from` and `to`. */
export interface ClientSocket extends Endpoint, Period {}

export type Runtime = "node" | "python" | "java";

/** A process of the user that has been seen with a connection to one server. */
export interface LocalProcess {
  readonly pid: number;
  /** The executable and its script, such as `node worker.js`. It is absent if the process is known from before a reload. */
  readonly command?: string;
  readonly runtime?: Runtime;
  /** A salted digest of the arguments after the script. Only a copy of the program has the same. */
  readonly argumentsDigest?: string;
  readonly startedAt: number;
  /** The first look that has found it without a connection. It is absent while the process is connected. */
  readonly goneAt?: number;
  /** The IDs of its parent and of all further ancestors. */
  readonly ancestors: readonly number[];
  /** Its latest connections, including closed ones. */
  readonly sockets: readonly ClientSocket[];
  /** The terminal of this window in which it runs. `pid` is that of the shell. */
  readonly terminal?: { readonly name: string; readonly pid: number };
}

/** A possible client of one server, as the debugger, the list of processes, both of them, or the engine know it. */
export interface Program {
  /** A program that has it has no other member, apart from `isServer`. */
  readonly container?: ContainerRun;
  /** True if the container is the server's own. */
  readonly isServer?: boolean;
  readonly run?: DebugRun;
  readonly process?: LocalProcess;
  /** True if the processes were listed during a pause of the run, and none of them was the run's. */
  readonly isUnconnected?: boolean;
}

/** What the judges of one connection get. */
export interface ProgramFacts {
  readonly programs: readonly Program[];
  /** The programs that the user has stopped in this window, also in terminals, each from its start to its stop. */
  readonly stoppedRuns: readonly Period[];
  /** The local ends of our own connections. If the server knows none of them, a proxy is in between. */
  readonly ownSockets?: readonly Endpoint[];
}

/** The program behind a client. Only a matching port proves it, so a match by times is probable. */
export interface ProgramMatch {
  readonly program: Program;
  readonly isProbable: boolean;
}

/** What the editor says about a pause. */
export interface PauseNote {
  /** An "own" pause is that of the member or holder. A "doubtful" one may be, and excuses nothing. */
  readonly kind: "own" | "doubtful";
  readonly text: Text;
  /** The timeout to raise for debugging, if one has run out. */
  readonly advice?: Text;
  readonly pause: Pause;
}

/** How far the time of an event in the editor may differ from that of the server or of a sample. */
export const TOLERANCE_MS = 2_000;

/** The time that a running program may take for one piece of work: to join, get a record and commit it, or to hold a lock. */
export const MAX_WORK_MS = 20_000;

export const listRuns = (programs: readonly Program[]): readonly DebugRun[] => programs.flatMap(({ run }) => run ?? []);

export const listContainers = (programs: readonly Program[]): readonly ContainerRun[] =>
  programs.flatMap(({ container }) => container ?? []);

/** The containers beside the server. */
export const listNeighbors = (programs: readonly Program[]): readonly ContainerRun[] =>
  listContainers(programs.filter(({ isServer }) => !isServer));

/** The run of a program that can be paused or stopped. */
export const getRun = (program: Program | undefined): ProgramRun | undefined => program?.run ?? program?.container;

export const listAllRuns = (programs: readonly Program[]): readonly ProgramRun[] =>
  programs.flatMap((program) => getRun(program) ?? []);

export const isContainerRun = (run: ProgramRun): run is ContainerRun => "kind" in run && run.kind === "container";

/** The pauses of a run that overlap a period. */
export const listPauses = ({ pauses }: Pick<ProgramRun, "pauses">, period: Period): readonly Pause[] =>
  pauses.filter(({ from, to = Infinity }) => from <= period.to && to >= period.from);

/** For how long a run had at least one pause within a period. */
export function measurePauses(run: Pick<ProgramRun, "pauses">, period: Period): number {
  let sum = 0;
  let countedTo = period.from;
  for (const { from, to = Infinity } of listPauses(run, period)) {
    const end = Math.min(to, period.to);
    sum += Math.max(0, end - Math.max(from, countedTo));
    countedTo = Math.max(countedTo, end);
  }
  return sum;
}

// The steps of a seed. They are chosen before the first one runs, so a seed gives the same steps whatever happens.
import { Random } from "../support/random";
import type { Activity, SystemName, World } from "./world";

export interface Fault {
  readonly kind: "cut" | "canceled" | keyof World["faults"];
  /** It begins with the plan, at the confirmation, or with the first write. */
  readonly from: "plan" | "confirmation" | "writes";
}

export interface Step {
  readonly action: "run" | "export" | "import" | "copy" | "save" | "restore" | "undo";
  /** The system of a transfer or a fault. Runs and checkpoints cover all systems of the seed. */
  readonly system: SystemName;
  readonly activity: Activity;
  readonly fault?: Fault;
  /** How often the user tries. The last of several attempts may come after the fault has ended. */
  readonly attempts: number;
  readonly endsFault: boolean;
  /** For imports and copies. */
  readonly replaces: boolean;
  /** For restores: a run writes between the plan and its confirmation. */
  readonly writesLate: boolean;
  /** For restores: the second client's own place is left out. */
  readonly excludesBusy: boolean;
  /** For restores of a checkpoint: how the first attempt leaves out the quiet group. Later ones choose nothing. */
  readonly leavesOutQuiet?: "table" | "setting";
  /** For restores: the last of several attempts includes the quiet group. */
  readonly includesQuiet?: boolean;
  /** For the choices within the step. */
  readonly seed: number;
}

type Action = Step["action"];

/** What users do in a row. */
const EPISODES: readonly (readonly Action[])[] = [
  ["run", "restore"],
  ["run", "restore", "undo"],
  ["save", "run", "restore", "undo"],
  ["save", "run", "restore"],
  ["export", "run", "import"],
  ["copy", "run", "copy"],
  ["export", "import"],
  ["undo"],
];
/** More than the five restores whose undo copies are kept. */
const MANY_ATTEMPTS = 7;

export function chooseSteps(random: Random, worlds: readonly World[], count: number): readonly Step[] {
  const steps = [chooseStep(random, "save", random.pick(worlds))];
  while (steps.length < count) {
    const world = random.pick(worlds);
    for (const action of random.pick(EPISODES)) {
      const isCopy = world.kind === "files" && (action === "export" || action === "import");
      steps.push(chooseStep(random, isCopy ? "copy" : action, world));
    }
  }
  return steps;
}

function chooseStep(random: Random, action: Action, world: World): Step {
  const isRestore = action === "restore" || action === "undo";
  const onlyReads = action === "export" || action === "save";
  const fault =
    action !== "run" && random.chance(onlyReads ? 0.2 : 0.45) ? chooseFault(random, world, onlyReads) : undefined;
  // In a cache at its limit, the second client's own writes would evict keys.
  const isIdle = action === "run" || fault?.kind === "evicting";
  const repeats = action !== "run" && !onlyReads && random.chance(fault ? 0.7 : 0.15);
  const step: Step = {
    action,
    system: world.system,
    activity: isIdle ? "idle" : random.pick(["idle", "idle", "idle", "beside", "inside", "inside", "shifting"]),
    fault,
    attempts: repeats ? (isRestore && fault?.kind === "denied" ? random.pick([2, MANY_ATTEMPTS]) : 2) : 1,
    endsFault: repeats && fault !== undefined && random.chance(0.6),
    replaces: (action === "import" || action === "copy") && random.chance(0.6),
    writesLate: isRestore && random.chance(0.3),
    excludesBusy: isRestore && random.chance(0.4),
    seed: random.seed(),
  };
  return action === "restore" ? { ...step, ...chooseForQuiet(step) } : step;
}

/** These choices come from the step's own seed, so that they do not shift the steps of the seeds that CI has. */
function chooseForQuiet({ seed, attempts }: Step): Pick<Step, "leavesOutQuiet" | "includesQuiet"> {
  const random = new Random(seed + 1);
  return {
    leavesOutQuiet: random.chance(0.6) ? random.pick(["table", "table", "setting"]) : undefined,
    includesQuiet: attempts > 1 && random.chance(0.3),
  };
}

function chooseFault(random: Random, world: World, onlyReads: boolean): Fault {
  const kinds = (["denied", onlyReads ? "evicting" : "full"] as const).filter((kind) => world.faults[kind]);
  const kind = random.pick(["cut", "cut", "canceled", ...kinds, ...kinds]);
  if (onlyReads) return { kind, from: "plan" };
  return {
    kind,
    from: random.pick(
      kind === "cut" || kind === "canceled" ? ["plan", "confirmation", "writes", "writes"] : ["plan", "confirmation"],
    ),
  };
}

/** A step as it applies to one of its attempts, which count from 1. */
export function toAttempt(step: Step, attempt: number): Step {
  const [isFirst, isLast] = [attempt === 1, attempt === step.attempts];
  return {
    ...step,
    fault: step.endsFault && isLast ? undefined : step.fault,
    writesLate: step.writesLate && isFirst,
    leavesOutQuiet: isFirst ? step.leavesOutQuiet : undefined,
    includesQuiet: step.includesQuiet && isLast,
  };
}

export function describeStep({ action, system, activity, fault, attempts, ...step }: Step): string {
  const isTransfer = action === "export" || action === "import" || action === "copy";
  return [
    isTransfer ? `${action} in ${system}` : action,
    step.replaces && "replacing",
    activity !== "idle" && `second client: ${activity}`,
    step.writesLate && "a run before the confirmation",
    step.excludesBusy && "without the busy place",
    step.leavesOutQuiet && `without the quiet group, by the ${step.leavesOutQuiet}`,
    fault && `${system} ${fault.kind} from the ${fault.from}`,
    attempts > 1 && `${attempts} attempts`,
    step.endsFault && "the last without the fault",
    step.includesQuiet && "the last with the quiet group",
  ]
    .filter(Boolean)
    .join(", ");
}

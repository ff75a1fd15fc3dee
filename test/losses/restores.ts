import { Random } from "../support/random";
import { type Attempt, isSuccess, judgeCounts, judgeFailure, judgeGaps, judgeRestore, listCleared } from "./judge";
import { type Plan, Refusal, type Report, type Saved } from "./product";
import { BUSY, listDifferences, QUIET, type Snapshot, withoutBusy } from "./snapshot";
import type { Step } from "./steps";
import { type Transition, type Trial, toPlace } from "./trial";
import { type KnownCopy, UndoLedger } from "./undo-ledger";
import type { World } from "./world";

/** Performs and judges checkpoints, restores and undos. */
export class Restores {
  private readonly ledger = new UndoLedger();
  /** What the present step restores. */
  private chosen: KnownCopy | undefined;

  constructor(private readonly trial: Trial) {}

  async save(step: Step): Promise<void> {
    const { trial } = this;
    const data = new Map(trial.worlds.map((world) => [world, trial.recall(world, "main")]));
    const saved = await trial.call(step, () => trial.product.save(trial.worlds.map((world) => toPlace(world, "main"))));
    for (const world of trial.worlds) {
      const gaps = saved instanceof Refusal ? [saved.message] : (saved.gaps.get(world.system) ?? ["It was omitted."]);
      trial.report(world, saved instanceof Refusal ? judgeFailure(step, saved) : judgeGaps(step, gaps));
      // A cache may evict keys if the checkpoint says so.
      await (gaps.length && step.fault?.kind === "evicting"
        ? trial.read(world, "main")
        : trial.checkIntact(world, "main"));
    }
    if (!(saved instanceof Refusal)) this.remember(step, saved, data);
  }

  /** Restores a checkpoint or an undo copy, usually the newest. */
  async restore(step: Step, isRepetition: boolean): Promise<void> {
    const { trial, ledger } = this;
    const random = new Random(step.seed);
    if (!isRepetition) {
      const listed = ledger.list(step.action === "undo");
      this.chosen = listed.length && random.chance(0.25) ? random.pick(listed) : listed[0];
    }
    const { chosen } = this;
    if (!chosen || !ledger.isKnown(chosen.saved)) return;
    const choice = chooseForQuiet(step, chosen);
    const names = [...(step.excludesBusy ? [BUSY] : []), ...(choice === "setting" ? [QUIET] : [])];
    const excluded = trial.worlds.flatMap(({ system, locateGroup }) =>
      names.map((name) => ({ system, path: locateGroup(name) })),
    );
    const inTable = choice === "table" || choice === "include" ? choice === "table" : undefined;
    const edit = trial.product.restore(chosen.saved, excluded, inTable);
    const result = await trial.edit(step, edit, async () => {
      if (step.writesLate) await trial.run(random);
    });
    trial.violations.push(...judgeFailure(step, result instanceof Refusal ? result : result.report));
    for (const world of trial.worlds) {
      await trial.checkIntact(world, "copy");
      if (result instanceof Refusal || !chosen.targets.has(world)) await trial.checkIntact(world, "main");
    }
    if (result instanceof Refusal) return;
    const leftOut = expectLeftOut(chosen, choice, result.plan);
    chosen.leftOutByFailure = result.report.isUnfinished ? leftOut : undefined;
    const attempts: Attempt[] = [];
    for (const world of chosen.targets.keys())
      attempts.push({ world, step, ...result, ...(await trial.read(world, "main", !isSuccess(result.report))) });
    await this.judge(step, chosen, result.report, attempts, leftOut);
  }

  private async judge(
    step: Step,
    chosen: KnownCopy,
    report: Report,
    attempts: readonly Attempt[],
    leftOut: ReadonlySet<World>,
  ): Promise<void> {
    const { trial, ledger } = this;
    const listed = await trial.product.list();
    const copy = listed.find((one) => !ledger.isKnown(one));
    for (const attempt of attempts) {
      const { world, after } = attempt;
      const target = chosen.targets.get(world);
      if (!target) continue;
      trial.report(world, judgeRestore(attempt, target, copy?.gaps.get(world.system) ?? [], leftOut.has(world)));
      if (step.activity === "idle") trial.report(world, judgeCounts(attempt, listCleared(attempt, target)));
      ledger.noteReturned(world, withoutBusy(after));
    }
    const destroyed = new Map(attempts.map((attempt) => [attempt.world, findDestroyed(attempt)]));
    const replaced = new Map(attempts.map(({ world, before }) => [world, before]));
    const known = copy && this.remember(step, copy, replaced, destroyed, leftOut);
    if (copy && !report.mayHaveWritten) trial.violations.push("An attempt that changed nothing has kept an undo copy.");
    trial.violations.push(...ledger.noteAttempt(chosen, report, known), ...ledger.settle(destroyed, listed));
    // Only these restore everything, so only here is it certain that nothing remains to be reported.
    const isWhole = [...chosen.targets].every(([{ kind }, { gaps }]) => kind === "items" && gaps.length === 0);
    const isAlone = step.activity === "idle" || (step.activity === "beside" && step.excludesBusy);
    if (isWhole && isAlone && !step.fault && !report.failed.length && report.left.length)
      trial.violations.push(`Something is left without a cause: ${report.left.join(" ")}`);
  }

  private remember(
    step: Step,
    saved: Saved,
    data: ReadonlyMap<World, Snapshot>,
    destroyed?: ReadonlyMap<World, Snapshot>,
    leftOut?: ReadonlySet<World>,
  ): KnownCopy {
    const targets = [...data].flatMap(([world, snapshot]) => {
      const gaps = saved.gaps.get(world.system);
      if (!gaps) return [];
      const isPartial = gaps.length > 0 && step.fault !== undefined;
      const owed = new Set(destroyed?.get(world)?.keys());
      return [[world, { data: withoutBusy(snapshot), gaps, isPartial, isUndo: saved.isUndo, owed }] as const];
    });
    const copy = { saved, targets: new Map(targets), leftOut: new Set(leftOut) };
    this.ledger.add(copy);
    return copy;
  }
}

type QuietChoice = Step["leavesOutQuiet"] | "include";

/** After a failure, the user relies on the earlier choice, or takes it back. */
function chooseForQuiet({ leavesOutQuiet, includesQuiet }: Step, { leftOutByFailure }: KnownCopy): QuietChoice {
  if (!leftOutByFailure) return leavesOutQuiet;
  return includesQuiet ? "include" : undefined;
}

/** The systems in which an attempt must not touch the quiet group. */
function expectLeftOut(restored: KnownCopy, choice: QuietChoice, { withQuiet }: Plan): ReadonlySet<World> {
  const isLeftOut = (world: World): boolean => {
    if (choice === "setting") return true;
    if (choice && withQuiet?.includes(world.system)) return choice === "table";
    return (restored.leftOutByFailure ?? restored.leftOut).has(world);
  };
  return new Set([...restored.targets.keys()].filter(isLeftOut));
}

/** The untouched items that were replaced or deleted, as they were before. */
function findDestroyed(transition: Transition): Snapshot {
  const before = withoutBusy(transition.before);
  const changed = new Set(listDifferences(before, withoutBusy(transition.after)));
  return new Map([...before].filter(([name]) => changed.has(name)));
}

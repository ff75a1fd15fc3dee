// The findings of a recording, and the words that their descriptions share.
import type { LockName } from "../../../../core/contract/locks";
import { type Text, text } from "../../../../core/text";
import { type Act, type Hold, labelClient, labelWorker } from "../holds/hold";
import { type HoldRule, isStrictRule, type LockFinding } from "../snapshot";

/** Max findings of each rule. */
export const MAX_FINDINGS = 100;

export type Described = Omit<LockFinding, "locks" | "count">;

const formatKey = (locks: LockFinding["locks"], rule: string): string =>
  [rule, ...locks.map(({ id }) => id).sort()].join(" ");

export class Findings {
  hasDropped = false;
  private readonly all = new Map<string, LockFinding>();
  private readonly sizes = new Map<HoldRule, number>();

  constructor(private readonly selects: (lock: LockName) => boolean = () => true) {}

  isFull(rule: HoldRule): boolean {
    return (this.sizes.get(rule) ?? 0) >= MAX_FINDINGS;
  }

  /** Returns whether it is kept. A proven finding replaces the description of a probable one. */
  add(locks: LockFinding["locks"], found: Described): boolean {
    if (!locks.some((lock) => this.selects(lock))) return false;
    const key = formatKey(locks, found.rule);
    const earlier = this.all.get(key);
    if (!earlier && this.isFull(found.rule)) {
      // A partial result would fail a check that these rules must not fail.
      this.hasDropped ||= !isStrictRule(found.rule);
      return false;
    }
    if (!earlier) this.sizes.set(found.rule, (this.sizes.get(found.rule) ?? 0) + 1);
    const first = earlier && (found.doubt || !earlier.doubt) ? earlier : { ...found, locks };
    this.all.set(key, { ...first, count: (earlier?.count ?? 0) + 1 });
    return true;
  }

  /** Takes back one occurrence, which later commands have disproved. */
  withdraw(locks: LockFinding["locks"], rule: HoldRule): void {
    const key = formatKey(locks, rule);
    const found = this.all.get(key);
    if (found && found.count > 1) this.all.set(key, { ...found, count: found.count - 1 });
    else if (this.all.delete(key)) this.sizes.set(rule, (this.sizes.get(rule) ?? 1) - 1);
  }

  /** Copies, since the monitor sets their levels. */
  list(): LockFinding[] {
    return [...this.all.values()].map((found) => ({ ...found }));
  }
}

type Worker = Pick<Hold, "client" | "token">;

export const nameWorker = (worker: Worker): Text | string => labelWorker(worker) ?? text("an unknown client");

/** The clients and commands of a finding, from the commands of each worker. */
export function listEvidence(
  workers: readonly (readonly [worker: Worker | undefined, ...acts: (Act | undefined)[]])[],
): Pick<LockFinding, "clients" | "commands"> {
  const commands = workers.flatMap(([worker, ...acts]) =>
    acts.flatMap((act) => {
      const client = worker?.token?.thread ? labelWorker(worker) : labelClient(act?.client);
      return act ? [{ at: act.at, client: client ?? "?", command: act.command }] : [];
    }),
  );
  return {
    clients: [...new Set(workers.flatMap(([worker]) => (worker && labelWorker(worker)) ?? []))],
    commands: commands.sort((one, other) => one.at - other.at),
  };
}

// The findings of a recording, and the words that their descriptions share.

import type { LockName } from "../../../../core/contract/locks";
import { type Text, text } from "../../../../core/text";
import { type Act, labelWorker } from "../holds/hold";
import type { HoldRule, LockFinding, Occurrence } from "../snapshot";
import type { Worker } from "../worker";

/** Max findings of each rule. */
export const MAX_FINDINGS = 100;

/** Max occurrences that a finding keeps. Nobody causes more with breakpoints. */
const MAX_OCCURRENCES = 20;

export type Described = Occurrence;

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
      this.hasDropped = true;
      return false;
    }
    if (!earlier) this.sizes.set(found.rule, (this.sizes.get(found.rule) ?? 0) + 1);
    const first = earlier && (found.doubt || !earlier.doubt) ? earlier : { ...found, locks };
    const occurrences = found.delay && [...(earlier?.occurrences ?? []), found].slice(0, MAX_OCCURRENCES);
    this.all.set(key, { ...first, count: (earlier?.count ?? 0) + 1, ...(occurrences && { occurrences }) });
    return true;
  }

  /** Takes back one occurrence, which later commands have disproved. */
  withdraw(locks: LockFinding["locks"], rule: HoldRule, occurrence?: Occurrence): void {
    const key = formatKey(locks, rule);
    const found = this.all.get(key);
    const occurrences = found?.occurrences?.filter((one) => one !== occurrence);
    if (found && found.count > 1)
      this.all.set(key, { ...found, count: found.count - 1, ...(occurrences && { occurrences }) });
    else if (this.all.delete(key)) this.sizes.set(rule, (this.sizes.get(rule) ?? 1) - 1);
  }

  /** Copies, since the monitor sets their levels. */
  list(): LockFinding[] {
    return [...this.all.values()].map((found) => ({ ...found }));
  }
}

export const nameWorker = (worker: Worker): Text | string => labelWorker(worker) ?? text("an unknown client");

/** The clients and commands of a finding, from the commands of each worker. */
export function listEvidence(
  workers: readonly (readonly [worker: Worker | undefined, ...acts: (Act | undefined)[]])[],
): Pick<LockFinding, "clients" | "commands"> {
  const commands = workers.flatMap(([worker, ...acts]) =>
    acts.flatMap((act) => {
      if (!act) return [];
      const sender = worker?.token?.thread ? { client: worker.client, token: worker.token } : { client: act.client };
      return { at: act.at, client: labelWorker(sender) ?? "?", command: act.command, worker: sender };
    }),
  );
  return {
    clients: [...new Set(workers.flatMap(([worker]) => (worker && labelWorker(worker)) ?? []))],
    commands: commands.sort((one, other) => one.at - other.at),
  };
}

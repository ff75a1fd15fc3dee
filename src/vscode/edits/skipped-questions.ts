import { l10n, type Memento } from "vscode";
import { SKIPPED_QUESTIONS_KEY } from "../../connections/stored";
import { confirmDone, inform } from "../notifications";
import { ContextFlag } from "../status-item";

/**
 * The systems to which this workspace sends drafts, records files and scripts without the routine question. This is no
 * setting, because a repository must not be able to turn off a confirmation.
 */
export class SkippedQuestions {
  private readonly hasAny = new ContextFlag("skipsQuestions");

  constructor(private readonly state: Memento) {
    this.hasAny.set(this.systems.length > 0);
  }

  has(system: string): boolean {
    return this.systems.includes(system);
  }

  async add(system: string): Promise<void> {
    await this.store([...new Set([...this.systems, system])]);
    void inform(l10n.t("“Always Ask Before Sending” brings the question back."));
  }

  async clear(): Promise<void> {
    await this.store(undefined);
    confirmDone(l10n.t("Drafts, records files and scripts are confirmed again."));
  }

  private get systems(): readonly string[] {
    const stored = this.state.get(SKIPPED_QUESTIONS_KEY);
    return Array.isArray(stored) ? stored : [];
  }

  private async store(systems: readonly string[] | undefined): Promise<void> {
    await this.state.update(SKIPPED_QUESTIONS_KEY, systems);
    this.hasAny.set(systems !== undefined);
  }
}

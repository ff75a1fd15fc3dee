import assert from "node:assert/strict";
import type { Address } from "../../src/core/address";
import type { LevelSignal, Page, Session } from "../../src/core/contract/system";
import { eventually } from "./eventually";
import { NEVER, say } from "./session";

/** Expanded levels that follow a session as `Session.probe` prescribes, one round at a time. */
export class FollowedLevels {
  readonly pages: Page[] = [];
  signals: readonly LevelSignal[] = [];

  constructor(
    private readonly session: Session,
    private readonly parents: readonly Address[],
  ) {}

  async round(): Promise<void> {
    const levels = this.parents.map((parent, at) => ({ parent, limit: 500, nodes: this.pages[at]?.nodes ?? [] }));
    const signals = (await this.session.probe?.(levels, NEVER)) ?? assert.fail("no probe");
    for (const [at, { parent, limit }] of levels.entries()) {
      const signal = signals[at];
      if (signal === "never" || (signal !== "list" && JSON.stringify(signal) === JSON.stringify(this.signals[at])))
        continue;
      this.pages[at] = await this.session.children(parent, { limit, isPoll: true, withParent: true }, NEVER);
    }
    this.signals = signals;
  }

  /** The labels of a level's keys, and those of its databases and namespaces with their counts. */
  rows(level: number): string[] {
    return (this.pages[level]?.nodes ?? [])
      .filter(({ kind }) => /\.(key|namespace|database)$/.test(kind))
      .map(({ label, expandable, detail }) => (expandable ? `${label} ${say(detail?.at(-1))}` : label));
  }

  /** Follows until the levels have these rows, and none of them is outdated. */
  shows(...expected: readonly string[][]): Promise<void> {
    return eventually(async () => {
      await this.round();
      assert.deepEqual(
        this.parents.map((_, at) => this.rows(at)),
        expected,
      );
      assert.ok(
        this.pages.every(
          ({ listedAt, coverage }) => listedAt === undefined && coverage.gaps.every(({ state }) => state === "final"),
        ),
      );
    });
  }
}

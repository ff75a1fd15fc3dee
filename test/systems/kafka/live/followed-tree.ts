import assert from "node:assert/strict";
import type { LevelSignal, Page, PageRequest, Session } from "../../../../src/core/contract/system";
import { NEVER, say } from "../../../support/session";
import { at } from "../opened";

/** Levels, by path, that are listed only when their signal says so. */
export class FollowedTree {
  readonly pages = new Map<string, Page>();
  readonly signals = new Map<string, LevelSignal | undefined>();

  constructor(
    private readonly session: Session,
    private readonly paths: readonly string[],
    private readonly request: PageRequest = { limit: 500 },
  ) {}

  /** Returns the paths that were listed. */
  async update(): Promise<readonly string[]> {
    const { session, request } = this;
    const levels = this.paths.map((path) => ({
      ...request,
      path,
      parent: at(...(path ? path.split("/") : [])),
      nodes: [],
    }));
    assert.ok(session.probe);
    const signals = await session.probe(levels, NEVER);
    const listed: string[] = [];
    for (const [index, { path, parent }] of levels.entries()) {
      const signal = signals[index];
      if (
        signal === "list" ||
        (signal !== "never" && JSON.stringify(signal) !== JSON.stringify(this.signals.get(path)))
      ) {
        this.pages.set(path, await session.children(parent, { ...request, isPoll: true, withParent: true }, NEVER));
        listed.push(path);
      }
      this.signals.set(path, signal);
    }
    return listed;
  }

  labels(path: string): readonly string[] | undefined {
    return this.pages.get(path)?.nodes.map(({ label }) => label);
  }

  /** The description of a row, as the tree shows it. */
  describe(path: string, label: string): string | undefined {
    const node = this.pages.get(path)?.nodes.find((row) => row.label === label);
    return node?.detail?.map(say).join(" · ");
  }
}

import { child, root } from "../../../../src/core/address";
import type { ItemName, ItemState } from "../../../../src/core/contract/changes";
import { english, render } from "../../../../src/core/text";
import type { Change, MarkedItem } from "../../../../src/features/changes/change";
import type { Finding } from "../../../../src/features/changes/finding";

export type Item = MarkedItem & { readonly state: ItemState };

export const item = (name: ItemName, state: ItemState): Item => ({
  address: child(root("p", "c"), name.path),
  name,
  state,
});

export const key = (path: string, state: Partial<ItemState> = {}, scope = "db0"): Item =>
  item({ path, delimiter: ":", scope }, { type: "string", expiresAt: null, ...state });

export const added = ({ address, name, state }: Item): Change => ({ address, name, kind: "added", after: state });

export const changed = (before: Item, after: Partial<ItemState>): Change => ({
  ...added(before),
  kind: "changed",
  before: before.state,
  after: { ...before.state, ...after },
});

export const times = <T>(length: number, create: (at: number) => T): T[] =>
  Array.from({ length }, (_, at) => create(at));

export const toSentences = (findings: readonly Finding[]): string[] =>
  findings.map(({ text }) => render(text, english()));

/** Runs a rule to its end. */
export function finish<T>(work: Generator<void, T>): T {
  for (;;) {
    const step = work.next();
    if (step.done) return step.value;
  }
}

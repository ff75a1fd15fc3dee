import type { ImportInput } from "../../../core/contract/transfer";
import { type Text, text } from "../../../core/text";
import { DigestMap } from "../../kit/transfer/digest-map";
import { badLine } from "../../kit/transfer/lines";
import { NumberList } from "../../kit/transfer/number-list";
import type { RedisEditContext } from "../keys/edit-context";
import { showName } from "../values/byte-text";
import type { KeyLine } from "./key-line";
import { type KeyAction, KeyPlan } from "./key-plan";
import { readKeyLines } from "./read-key-lines";
import { FeatureNeeds, warnOfTimeSeries } from "./target-features";

/** undefined: the key is left out without mention */
export type LineAction = KeyAction | undefined;

export interface KeyRules {
  findDatabase(line: KeyLine): number;
  /** Decides on keys by their first lines. */
  decide(lines: readonly KeyLine[]): Promise<readonly LineAction[]>;
}

export interface CheckedKeys extends Pick<KeyRules, "findDatabase"> {
  readonly input: ImportInput;
  /** See `readKeyLines`. */
  readonly plainLines: NumberList;
  /** One for each key, in the order of the file. */
  readonly actions: readonly LineAction[];
  readonly plan: KeyPlan;
  readonly warnings: readonly Text[];
  /** About the size of what is written. */
  readonly bytes: number;
  readonly hasTtls: boolean;
}

/** Checks a whole input, and decides what happens to each key. */
export async function checkKeys(
  context: RedisEditContext,
  input: ImportInput,
  { findDatabase, decide }: KeyRules,
): Promise<CheckedKeys> {
  const { signal } = context;
  const [lineNumbers, plan, needs] = [new DigestMap(), new KeyPlan(), new FeatureNeeds()];
  const plainLines = new NumberList(Uint8Array);
  const actions: LineAction[] = [];
  let action: LineAction;
  const record = (lines: readonly KeyLine[], decided: readonly LineAction[]) => {
    let next = 0;
    for (const line of lines) {
      const db = findDatabase(line);
      if (line.isFirst) {
        const earlier = lineNumbers.add(line.key, line.number, db);
        if (earlier)
          throw badLine(
            input,
            line.number,
            text("The key {0} is already in line {1}.", showName(line.key), `${earlier}`),
          );
        action = decided[next++];
      }
      if (line.discard) action = undefined;
      if (action && action !== "skip") needs.add(line);
      if (line.more) continue;
      actions.push(action);
      if (action) plan.add(action, db, line.key);
    }
  };
  // The server works on one page while the next is parsed.
  let deciding: Promise<void> | undefined;
  try {
    for await (const lines of readKeyLines(input, signal, plainLines)) {
      await deciding;
      deciding = decide(lines.filter(({ isFirst }) => isFirst))
        .then((decided) => record(lines, decided))
        .then(() => plan.readReplaced(context));
      deciding.catch(() => {});
    }
  } finally {
    await deciding;
  }
  const warnings = [...warnOfTimeSeries(needs.timeSeries), ...(await needs.check(context, input))];
  return { input, plainLines, findDatabase, actions, plan, warnings, bytes: needs.bytes, hasTtls: needs.hasTtls };
}

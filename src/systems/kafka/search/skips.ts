import { isDeepStrictEqual } from "node:util";
import type { Gap } from "../../../core/contract/coverage";
import { gap, mergeGaps } from "../../../core/coverage";
import type { Text } from "../../../core/text";
import { greater, lesser } from "../client/offsets";
import type { SearchRange } from "./ranges";

interface Skip {
  readonly why: Text;
  count: number;
  readonly unit: "offsets" | "records";
}

/** What one step has skipped. The caller moves its range past each skip, so that no later step counts it again. */
export class Skips {
  private readonly list: Skip[] = [];

  /** Offsets that cannot be read, from `from` to `to` (exclusive). */
  addUnread(range: SearchRange, from: bigint, to: bigint, why: Text): void {
    const count = Number(lesser(to, range.high) - greater(from, range.low));
    if (count <= 0) return;
    range.damage = why;
    this.add({ why, count, unit: "offsets" });
  }

  /** A record that may or may not match. */
  addUndecided(why: Text): void {
    this.add({ why, count: 1, unit: "records" });
  }

  /** These skips and those of the earlier steps. */
  settle(earlier: readonly Gap[]): readonly Gap[] {
    return mergeGaps([...earlier, ...this.list.map(({ why, ...amount }) => gap(why, amount))]);
  }

  /** Usually all records of a topic have the same reason, which is stored once. */
  private add(skip: Skip): void {
    const last = this.list.at(-1);
    if (last?.unit === skip.unit && isDeepStrictEqual(last.why, skip.why)) last.count += skip.count;
    else this.list.push(skip);
  }
}

// The writes of an import or a restore that destroy a key. Each is made only if the key is still as it was planned.

import { type Failure, isFailure } from "../../../core/failure";
import type { Command } from "../allowed";
import type { TextCommand } from "../client/mixed-pipeline";
import { serverMessage } from "../client/replies";
import type { RedisEditContext } from "../keys/edit-context";
import { CheckedWriter, type KeyResult, TOO_BUSY, type Verdict, type WatchedKey } from "../transactions/checked-writer";
import { fromLatin1 } from "../values/entries";
import { findExisting } from "./existing-keys";
import type { PlannedKeys } from "./planned-keys";

/** WATCH compares each key with all earlier ones of its batch. */
const MAX_BATCH_KEYS = 250;

/** Its names and arguments have one character for each byte. */
export interface CheckedWrite {
  readonly db: number;
  readonly key: string;
  /** The temporary key that has the new value. */
  readonly staged?: string;
  /** The commands of the transaction. They are built just before it, since a time to live counts from then. */
  build(isAtomic: boolean): readonly TextCommand[];
  /** Gets "written", "differs" if another client has changed the key, "vanished" if `staged` is gone, or a failure. */
  take(result: WriteResult): void;
}

export type WriteResult = "written" | "differs" | "vanished" | Failure;

interface WrittenKey extends WatchedKey {
  readonly write: CheckedWrite;
}

const toCommand = ([name, ...args]: TextCommand): Command => [name, ...args.map(fromLatin1)];

export class CheckedWrites {
  private writer: CheckedWriter<WrittenKey>;

  constructor(
    private readonly context: RedisEditContext,
    private readonly planned: PlannedKeys,
  ) {
    const build = ({ write }: WrittenKey, isAtomic: boolean) => write.build(isAtomic).map(toCommand);
    const replaceUnlink = ([name, ...args]: Command): Command => [name === "UNLINK" ? "DEL" : name, ...args];
    this.writer = new CheckedWriter(context, {
      batchSize: MAX_BATCH_KEYS,
      passesByName: () => false,
      test: (keys) => this.test(keys),
      commands: [build, (key, isAtomic) => build(key, isAtomic).map(replaceUnlink)],
      watching: "ifPossible",
    });
  }

  /** A write that is not reached after a cancellation gets no result. */
  async send(writes: readonly CheckedWrite[]): Promise<void> {
    const { writer, context } = this;
    const keys = writes.map((write) => ({
      db: write.db,
      key: fromLatin1(write.key),
      companion: write.staged === undefined ? undefined : fromLatin1(write.staged),
      write,
    }));
    await writer.writeAll(keys, () => {});
    for (const key of keys) {
      const result = writer.results.get(key) ?? (context.signal.aborted ? undefined : writer.stoppedBy);
      if (result) key.write.take(toWriteResult(result));
    }
    writer.results.clear();
  }

  /** A key that is gone has nothing to lose. The verdict "gone" therefore stands for its temporary key. */
  private async test(keys: readonly WrittenKey[]): Promise<readonly Verdict[]> {
    const verdicts = await this.planned.compare(this.context, keys);
    const vanished = new Set<WrittenKey>();
    for (const [db, own] of Map.groupBy(
      keys.filter(({ companion }) => companion),
      (key) => key.db,
    )) {
      const existing = await findExisting(
        this.context,
        db,
        own.map(({ write }) => write.staged ?? ""),
      );
      for (const [at, key] of own.entries()) if (existing[at] === false) vanished.add(key);
    }
    return keys.map((key, at) => (verdicts[at] === "differs" ? "differs" : vanished.has(key) ? "gone" : "matches"));
  }
}

function toWriteResult(result: KeyResult): WriteResult {
  if (result === "differs" || result === TOO_BUSY) return "differs";
  if (isFailure(result)) return /no such key/i.test(serverMessage(result)) ? "vanished" : result;
  return result === "gone" ? "vanished" : "written";
}

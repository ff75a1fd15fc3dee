import type { EditPlan } from "../../../core/contract/edit";
import { knownLoss, NO_LOSS } from "../../../core/edits/edit-plan";
import { noUndo } from "../../../core/edits/undo";
import { plural, text } from "../../../core/text";
import type { RedisEditContext } from "../keys/edit-context";
import type { NamedKey } from "../keys/target";
import { showName } from "../values/byte-text";
import { fromLatin1 } from "../values/entries";
import { PlannedKeys } from "./planned-keys";

export type KeyAction = "add" | "replace" | "skip";

/** Max names of each action in the list to review. */
const MAX_LISTED = 1_000;
const SIGNS: Readonly<Record<KeyAction, string>> = { replace: "~", add: "+", skip: "=" };

/** Counts what an import will do, and words it. */
export class KeyPlan {
  readonly counts: Record<KeyAction, number> = { add: 0, replace: 0, skip: 0 };
  readonly databases = new Set<number>();
  /** The keys that are replaced, as far as `readReplaced` has read them. */
  readonly replaced = new PlannedKeys();
  private readonly unread: NamedKey[] = [];
  private readonly names: Record<KeyAction, string[]> = { add: [], replace: [], skip: [] };

  get written(): number {
    return this.counts.add + this.counts.replace;
  }

  get total(): number {
    return this.written + this.counts.skip;
  }

  /** @param key one character for each byte */
  add(action: KeyAction, db: number, key: string): void {
    this.databases.add(db);
    if (action === "replace") this.unread.push({ db, key: fromLatin1(key) });
    if (this.counts[action]++ < MAX_LISTED) this.names[action].push(`${db}/${showName(key)}`);
  }

  /** Reads the keys to replace that were added since the last call. */
  readReplaced(context: RedisEditContext): Promise<void> {
    return this.replaced.readMore(context, this.unread.splice(0));
  }

  describe(): Pick<EditPlan, "undo" | "destroys" | "warnings" | "detail" | "review" | "skipsExisting"> {
    const { counts, names } = this;
    const { add, replace, skip } = counts;
    const [first = ""] = names.replace;
    const loss = plural(replace, "Replaces 1 existing key: {1}.", "Replaces {0} existing keys, such as {1}.", first);
    const lines = (Object.keys(SIGNS) as KeyAction[]).flatMap((action) =>
      [...names[action], ...(counts[action] > MAX_LISTED ? ["…"] : [])].map((name) => `${SIGNS[action]} ${name}`),
    );
    const title = text("Keys (~ replaced, + added, = skipped)");
    return {
      ...(replace > 0 && {
        undo: noUndo(text("The keys that are replaced are not saved. A checkpoint would save them.")),
      }),
      destroys: replace ? knownLoss(loss) : NO_LOSS,
      warnings: skip ? [plural(skip, "Skips 1 key that already exists.", "Skips {0} keys that already exist.")] : [],
      detail: add ? [plural(add, "Adds 1 key.", "Adds {0} keys.")] : [],
      skipsExisting: skip > 0,
      review: lines.length ? { title, text: lines.join("\n") } : undefined,
    };
  }
}

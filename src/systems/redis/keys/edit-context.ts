import { type Address, child } from "../../../core/address";
import type { SideLossKind } from "../../../core/contract/side-loss";
import { text } from "../../../core/text";
import { invalid } from "../../kit/edits";
import type { KeyEditContext } from "../../kit/keys/edited-key";
import type { KnownNames } from "../../kit/names/name-tree";
import type { Command } from "../allowed";
import type { Outcome } from "../client/client";
import type { Opened } from "../client/connect";
import { parseTarget } from "./target";

export interface RedisEditContext extends KeyEditContext {
  readonly opened: Opened;
  /** see `RedisTree.mayTouch` */
  readonly mayTouch: boolean;
  /** The side losses that the user has chosen, while an edit is applied. */
  readonly accepted?: readonly SideLossKind[];
  /** the key names that the tree knows; without any, it scans for a moment */
  readNames(db: number): Promise<KnownNames>;
  /** Returns what the server says to each command, without running any. It is absent for the default user. */
  readonly rehearse?: (commands: readonly Command[]) => Promise<readonly Outcome[]>;
}

/** The selected database or namespace; for a connection, the database of its URL. */
export function resolveSpace(targets: readonly Address[], { opened }: RedisEditContext) {
  const [target, other] = targets;
  const found = target && !other ? parseTarget({ ...target, part: undefined }) : undefined;
  if (!target || !found || found.kind === "key") throw invalid(text("Choose one database or one namespace."));
  if (found.kind === "root") return { db: opened.home, database: child(target, `${opened.home}`) };
  const { db, database } = found;
  return { db, database, prefix: found.kind === "namespace" ? found.prefix : undefined };
}

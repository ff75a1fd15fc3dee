import { count, duration, text } from "../../../core/text";
import { HoldWatch, type WatchedSource } from "../../locks/hold-watch";
import type { Change } from "../change";
import { isContentChanged } from "../compare";
import type { Finding } from "../finding";
import { formatItem } from "../names";
import { buildFinding, hasAny, nameItems, toSiblingKey } from "./evidence";

/** Reports the locks that were taken since a mark and are still held. */
export class LockWatch extends HoldWatch<Change> {
  constructor(source: WatchedSource) {
    super(source, isContentChanged);
  }

  listFindings(): readonly Finding[] {
    const { held, watchedMs } = this.listHeld();
    const watched = duration(Math.floor(watchedMs / 1_000) * 1_000);
    return [...Map.groupBy(held, ({ name }) => toSiblingKey(name)).values()].flatMap((changes) => {
      if (!hasAny(changes)) return [];
      const [{ name }] = changes;
      const sentence =
        changes.length === 1
          ? text(
              "The lock {0} was taken since the mark and is still held, with no renewal seen in {1}.",
              nameItems(changes),
              watched,
            )
          : text(
              "{0} locks such as {1} were taken since the mark and are still held, with no renewal seen in {2}.",
              count(changes.length),
              formatItem(name),
              watched,
            );
      return [buildFinding("lock-left", sentence, changes)];
    });
  }
}

import { mayHoldJobs } from "../../../../core/frameworks/job-queues/libraries";
import { suggestsLock } from "../../../../core/frameworks/lock-names";
import { type Text, text } from "../../../../core/text";
import { abbreviateNames, MAX_NAMES } from "../../../../core/wording/abbreviate-names";
import { showName } from "../../values/byte-text";

/** Collects the locks and jobs among what an undo puts back. Programs act on those, unlike on plain data. */
export class ReturnWarnings {
  private readonly locks = new Set<string>();
  private readonly jobs = new Set<string>();

  /** @param key and `element` have one character for each byte. The element is one of a list or a sorted set. */
  add(key: string, type: string, element = ""): void {
    if ((type === "string" || type === "hash") && suggestsLock(key)) this.locks.add(key);
    else if (mayHoldJobs(key, type, element)) this.jobs.add(key);
  }

  describe(): readonly Text[] {
    const list = (keys: ReadonlySet<string>) => abbreviateNames([...keys].slice(0, MAX_NAMES).map(showName), keys.size);
    return [
      ...(this.locks.size
        ? [text("This may put back a lock whose holder has gone, which blocks the others: {0}.", list(this.locks))]
        : []),
      ...(this.jobs.size
        ? [text("This may put back jobs, which workers then run, possibly a second time: {0}.", list(this.jobs))]
        : []),
    ];
  }
}
